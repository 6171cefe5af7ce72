/** References to stored settings, and the conditions under which a client changes them. */
@NullMarked
package flare.model.setting;

import org.jspecify.annotations.NullMarked;
