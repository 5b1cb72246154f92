/** Replacements for the classes that need the libraries of Spring Boot 4. */
@NullMarked
package io.distributedlock.boot3;

import org.jspecify.annotations.NullMarked;
