package flare.node;

import flare.admin.declare.DeclaredTarget;
import java.util.List;

/**
 * The parts of a start that do not come from the settings.
 *
 * @param standalone false if the server is embedded in another program
 * @param removesCredentials true if the operator wants to open a store that has had root credentials
 * @param targets the targets that an API node creates before it accepts requests
 */
record Launch(boolean standalone, boolean removesCredentials, List<DeclaredTarget> targets) {

    static final Launch EMBEDDED = new Launch(false, false, List.of());
}
