/** The services behind the admin API, independent of HTTP routing. */
@NullMarked
package flare.admin;

import org.jspecify.annotations.NullMarked;
