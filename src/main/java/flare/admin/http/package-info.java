/** The admin port: its routes, who may use them, and metrics. */
@NullMarked
package flare.admin.http;

import org.jspecify.annotations.NullMarked;
