/**
 * Entry point for background work: creates the workers and accepts operator commands. The workers are in the
 * subpackages check, heal and nodes, and in {@code flare.housekeeping}. The framework is {@code flare.worker}.
 */
@NullMarked
package flare.repair;

import org.jspecify.annotations.NullMarked;
