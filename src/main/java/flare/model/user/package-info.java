/** Users and their access keys, as the metadata stores them. */
@NullMarked
package flare.model.user;

import org.jspecify.annotations.NullMarked;
