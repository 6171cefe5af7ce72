/** Usage errors and help texts of the command line. */
@NullMarked
package flare.cli.usage;

import org.jspecify.annotations.NullMarked;
