/** What workers are made of: the coordinator that runs them where the leader is, their progress and their orders. */
@NullMarked
package flare.worker;

import org.jspecify.annotations.NullMarked;
