package flare.admin.declare;

import flare.model.Quota;

/**
 * The quota of a declared bucket. A limit that the declaration leaves out keeps its stored value.
 *
 * @param limits the limits that the declaration sets
 */
record DeclaredQuota(Quota limits, boolean keepsBytes, boolean keepsObjects) {

    Quota applyTo(Quota stored) {
        return new Quota((keepsBytes ? stored : limits).maxBytes(), (keepsObjects ? stored : limits).maxObjects());
    }
}
