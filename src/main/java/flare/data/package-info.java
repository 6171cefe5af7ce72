/** The interface of a data node. Package {@code store} implements it, and {@code wire} exposes it over HTTP. */
@NullMarked
package flare.data;

import org.jspecify.annotations.NullMarked;
