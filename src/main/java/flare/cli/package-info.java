/** The command-line interface, a client of the admin API. */
@NullMarked
package flare.cli;

import org.jspecify.annotations.NullMarked;
