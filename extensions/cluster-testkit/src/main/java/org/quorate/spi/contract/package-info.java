/**
 * The contracts of the SPI, as tests to extend: {@link org.quorate.spi.contract.LinkTransportContract}
 * and {@link org.quorate.spi.contract.QuorumProviderContract}.
 */
@NullMarked
package org.quorate.spi.contract;

import org.jspecify.annotations.NullMarked;
