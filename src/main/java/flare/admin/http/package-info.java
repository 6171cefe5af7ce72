/** The admin API on Pekko HTTP: its routes, access control and metrics endpoint. */
@NullMarked
package flare.admin.http;

import org.jspecify.annotations.NullMarked;
