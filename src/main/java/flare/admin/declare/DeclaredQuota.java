package flare.admin.declare;

import flare.model.ByteSize;
import flare.model.Quota;
import java.util.StringJoiner;

/**
 * The quota of a declared bucket. A limit that the declaration leaves out keeps its stored value.
 *
 * @param limits the limits that the declaration sets
 */
record DeclaredQuota(Quota limits, boolean keepsBytes, boolean keepsObjects) {

    static String describe(Quota quota) {
        StringJoiner limits = new StringJoiner(" and ").setEmptyValue("none");
        quota.maxBytes().ifPresent(bytes -> limits.add(new ByteSize(bytes).format()));
        quota.maxObjects().ifPresent(objects -> limits.add(objects + " objects"));
        return limits.toString();
    }

    Quota applyTo(Quota stored) {
        return new Quota((keepsBytes ? stored : limits).maxBytes(), (keepsObjects ? stored : limits).maxObjects());
    }
}
