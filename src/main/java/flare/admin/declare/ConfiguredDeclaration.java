package flare.admin.declare;

import flare.config.DeclareSettings;
import flare.config.InvalidSettingException;
import flare.model.BucketInfo.Document;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The declaration in a process's settings. It keeps the last valid declaration while a changed file has a mistake. */
public final class ConfiguredDeclaration {

    private final DeclareSettings settings;
    private final Optional<String> rootAccessKey;
    private final List<DeclaredTarget> targets;
    private Declaration declaration = Declaration.EMPTY;
    private Optional<LocalInputs> inputs = Optional.empty();
    private Map<Path, Optional<Document>> lastSeen = Map.of();

    /** Reads the declaration, and adds the targets to it. Throws {@link InvalidSettingException} if it has a mistake. */
    public ConfiguredDeclaration(
            DeclareSettings settings, Optional<String> rootAccessKey, List<DeclaredTarget> targets) {
        this.targets = List.copyOf(targets);
        this.settings = settings;
        this.rootAccessKey = rootAccessKey;
        load();
    }

    Declaration declaration() {
        return declaration;
    }

    /**
     * Returns true if a file has changed since it was loaded, but not since the previous call. A file that is still
     * changing may be partly written.
     */
    boolean hasSettledChange() {
        if (inputs.isEmpty()) {
            return false;
        }
        Map<Path, Optional<Document>> now = inputs.get().currentContents();
        boolean isSettled = now.equals(lastSeen);
        lastSeen = now;
        return isSettled && !now.equals(inputs.get().contentsAsRead());
    }

    /** Throws {@link InvalidSettingException} for a mistake. The files read up to the mistake are then watched. */
    void load() {
        Declaration fromFile = Declaration.EMPTY;
        if (settings.file().isPresent()) {
            Path file = settings.file().get();
            LocalInputs read = LocalInputs.nextTo(file);
            inputs = Optional.of(read);
            fromFile = DeclarationReader.read(file.toString(), read.declarationText(file), read, rootAccessKey);
            fromFile = DeclarationReader.defaultName(file)
                    .map(fromFile::withDefaultName)
                    .orElse(fromFile);
        }
        declaration = BucketList.addTo(fromFile, settings.buckets()).withMoreTargets(targets);
    }
}
