/** Wording that is shared by the messages of all packages. */
@NullMarked
package flare.model.text;

import org.jspecify.annotations.NullMarked;
