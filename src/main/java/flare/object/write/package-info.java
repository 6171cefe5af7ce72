/** The write path: splits a body into chunks, writes them as copies or stripes, and commits the object. Start at {@code Upload}. */
@NullMarked
package flare.object.write;

import org.jspecify.annotations.NullMarked;
