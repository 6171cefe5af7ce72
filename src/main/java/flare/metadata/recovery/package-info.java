/** Works on the directories of stopped peers: export, import, recovery, and moving them aside. */
@NullMarked
package flare.metadata.recovery;

import org.jspecify.annotations.NullMarked;
