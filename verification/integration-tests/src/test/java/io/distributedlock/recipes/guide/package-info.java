/** Code that the manual shows. It is compiled, and compared with the pages. */
package io.distributedlock.recipes.guide;
