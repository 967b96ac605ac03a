/**
 * Benchmarks that compare Quorate with the C library or daemon of the same protocol, under the same load and in the
 * same run.
 */
@NullMarked
package org.quorate.cli.bench;

import org.jspecify.annotations.NullMarked;
