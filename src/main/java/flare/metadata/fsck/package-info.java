/**
 * Reads all rows of a state: checks and repairs them, finds what refers to chunks, and prepares backups and restores.
 */
@NullMarked
package flare.metadata.fsck;

import org.jspecify.annotations.NullMarked;
