/** The commands for whole-store backups. */
@NullMarked
package flare.cli.backup;

import org.jspecify.annotations.NullMarked;
