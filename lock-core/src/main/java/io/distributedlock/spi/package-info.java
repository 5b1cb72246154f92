/** The service provider interface (SPI) for authors of backends. Applications do not need it. */
@NullMarked
package io.distributedlock.spi;

import org.jspecify.annotations.NullMarked;
