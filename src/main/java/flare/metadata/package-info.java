/** The metadata API: commands, queries and their results. Only startup code uses the packages below this one. */
@NullMarked
package flare.metadata;

import org.jspecify.annotations.NullMarked;
