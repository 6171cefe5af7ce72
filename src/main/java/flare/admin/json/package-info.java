/** The JSON records of the admin API, shared by the server and the command line. */
@NullMarked
package flare.admin.json;

import org.jspecify.annotations.NullMarked;
