/** The interface of a data node. The subpackage wire carries it over HTTP, and store implements it on pack and disk. */
@NullMarked
package flare.data;

import org.jspecify.annotations.NullMarked;
