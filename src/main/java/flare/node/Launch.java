package flare.node;

import flare.admin.declare.DeclaredTarget;
import flare.sync.backup.StoreAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The parts of a start that do not come from the settings.
 *
 * @param standalone false if the server is embedded in another program
 * @param removesCredentials true if the operator wants to open a store that has had root credentials
 * @param targets the targets that an API node creates before it accepts requests
 * @param restore fetches the object data, if this process runs the restore of a whole store
 */
record Launch(
        boolean standalone,
        boolean removesCredentials,
        List<DeclaredTarget> targets,
        Optional<Consumer<StoreAccess>> restore) {

    static final Launch EMBEDDED = new Launch(false, false, List.of(), Optional.empty());
}
