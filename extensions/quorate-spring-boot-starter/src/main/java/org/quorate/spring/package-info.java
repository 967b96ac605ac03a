/**
 * Makes a Spring Boot application a node of a cluster. See docs/spring.md.
 *
 * <p>Applications use {@code RunOnce}, {@code RunOnceContext} and {@code QuorateCustomizer}.
 */
@NullMarked
package org.quorate.spring;

import org.jspecify.annotations.NullMarked;
