/** Model checks of the protocols, including broken variants which show that the checks detect bugs. */
@NullMarked
package io.distributedlock.model;

import org.jspecify.annotations.NullMarked;
