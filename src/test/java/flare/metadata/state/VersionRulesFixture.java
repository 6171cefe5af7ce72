package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.Deletion;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A cluster with one node and one bucket, with helpers to write and delete the versions of a key. */
abstract class VersionRulesFixture extends RulesFixture {

    static final byte[] NONE = {};

    VersionRulesFixture() {
        super(1);
    }

    void versioning(boolean enabled) throws Exception {
        accept(new Command.SetVersioning(BUCKET, enabled));
    }

    ObjectInfo put(String etag) throws Exception {
        return accept(put(KEY, etag, WriteCondition.NONE));
    }

    static Command.PutObject put(ObjectKey key, String etag, WriteCondition condition) {
        return Commands.putObject(
                BUCKET, key, 0, etag, ObjectAttributes.NONE, new Command.NewContent.Inline(NONE), condition);
    }

    Deletion delete() throws Exception {
        return accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
    }

    Deletion delete(VersionId version) throws Exception {
        return accept(new Command.DeleteObject(BUCKET, KEY, Optional.of(version), WriteCondition.NONE, false));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
