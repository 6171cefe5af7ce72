/** Adapts Ratis: its settings, and the workarounds for its faults that decision 0018 lists. */
@NullMarked
package flare.metadata.ratis;

import org.jspecify.annotations.NullMarked;
