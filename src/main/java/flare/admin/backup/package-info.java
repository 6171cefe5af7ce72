/** The admin calls for whole-store backups. */
@NullMarked
package flare.admin.backup;

import org.jspecify.annotations.NullMarked;
