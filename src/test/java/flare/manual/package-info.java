/** Tests that check the documentation against the code. */
@NullMarked
package flare.manual;

import org.jspecify.annotations.NullMarked;
