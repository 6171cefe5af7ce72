package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.HistoryCommand;
import flare.model.Cause;
import flare.model.Provenance;
import flare.model.VersionId;
import flare.model.change.ChangeKind;
import flare.model.change.ChangeSource;
import flare.model.history.Author;
import flare.model.history.HistoryChange;
import flare.model.replica.Replica;
import java.util.Map;
import java.util.Optional;

/** The command that is being applied and its cause. They determine the kind and the source of its changes. */
record ChangeOrigin(Command<?> command, Optional<Cause> cause) {

    static ChangeOrigin of(Command<?> command) {
        return command instanceof ChangeCommand.WithCause<?> with
                ? new ChangeOrigin(with.command(), Optional.of(with.cause()))
                : new ChangeOrigin(command, Optional.empty());
    }

    Optional<VersionId> announcedVersion() {
        return cause.flatMap(Cause::announcedVersion);
    }

    ChangeKind kindOfAddition(boolean deleteMarker) {
        if (deleteMarker) {
            return ChangeKind.DELETE_MARKER_CREATED;
        } else if (command instanceof Command.CompleteUpload) {
            return ChangeKind.COMPLETE_MULTIPART_UPLOAD;
        } else if (command instanceof Command.CopyObject
                || command instanceof Command.RenameObject
                || command instanceof HistoryCommand.ContinueCopy) {
            return ChangeKind.COPY;
        }
        // Form uploads, and copies that have to rewrite the content, are also stored with a PutObject command.
        return switch (cause.map(Cause::operation).orElse("")) {
            case "PostObject" -> ChangeKind.POST;
            case "CopyObject" -> ChangeKind.COPY;
            default -> ChangeKind.PUT;
        };
    }

    /** Returns the kind of an update to an existing version, or empty for an internal rewrite that clients cannot see. */
    Optional<ChangeKind> kindOfUpdate() {
        return switch (command) {
            case Command.AmendVersion amend ->
                Optional.of(amend.tags().map(this::kindOfTagging).orElse(ChangeKind.PUT_ACL));
            case Command.SetRetention _ -> Optional.of(ChangeKind.PUT_RETENTION);
            case Command.SetLegalHold _ -> Optional.of(ChangeKind.PUT_LEGAL_HOLD);
            case Command.AmendReplica _ -> Optional.of(ChangeKind.AMEND_REPLICA);
            default -> Optional.empty();
        };
    }

    private ChangeKind kindOfTagging(Map<String, String> tags) {
        boolean put = !tags.isEmpty() || cause.map(Cause::operation).orElse("").equals("PutObjectTagging");
        return put ? ChangeKind.PUT_TAGGING : ChangeKind.DELETE_TAGGING;
    }

    ChangeSource source() {
        if (command instanceof Command.ExpireVersions) {
            return ChangeSource.LIFECYCLE;
        }
        return replica()
                .map(replica -> replica.provenance().kind() == Provenance.Kind.IMPORTED
                        ? ChangeSource.IMPORT
                        : ChangeSource.REPLICATION)
                .orElse(ChangeSource.CLIENT);
    }

    HistoryChange.Source historySource() {
        return switch (source()) {
            case CLIENT ->
                command instanceof HistoryCommand.ContinueCopy
                        ? HistoryChange.Source.RESTORE
                        : HistoryChange.Source.CLIENT;
            case LIFECYCLE -> HistoryChange.Source.LIFECYCLE;
            case IMPORT -> HistoryChange.Source.IMPORT;
            case REPLICATION -> HistoryChange.Source.REPLICATION;
        };
    }

    /** Returns the author of a client's change. Replica writes have none, because only some of them carry a cause. */
    Optional<Author> author() {
        return cause.filter(request -> source() == ChangeSource.CLIENT)
                .map(request ->
                        new Author(request.user().isEmpty() ? Author.ANONYMOUS : request.user(), request.accessKey()));
    }

    private Optional<Replica> replica() {
        return switch (command) {
            case Command.PutObject put -> put.replica();
            case Command.CompleteUpload complete -> complete.replica();
            case Command.PutReplicaMarker put -> Optional.of(put.replica());
            case Command.AmendReplica amend -> Optional.of(amend.replica());
            case Command.RemoveReplica remove -> Optional.of(remove.replica());
            default -> Optional.empty();
        };
    }
}
