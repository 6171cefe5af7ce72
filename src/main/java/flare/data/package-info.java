/** The interface through which other packages use data nodes. */
@NullMarked
package flare.data;

import org.jspecify.annotations.NullMarked;
