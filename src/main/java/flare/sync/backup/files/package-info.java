/** The files of whole-store backups, as docs/development/backup-format.md describes them. */
@NullMarked
package flare.sync.backup.files;

import org.jspecify.annotations.NullMarked;
