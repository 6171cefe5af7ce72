package flare.metadata;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The version of the metadata format that a cluster writes. A command, field or value may be used only after the
 * cluster has reached the level that introduced it. A node stops if it reads a level that it does not support. Command
 * specs and {@link flare.model.Fault} declare the level that they need.
 * Increment {@link #SUPPORTED} when you add the first feature of a new level.
 *
 * <p>Level 1 is the format of release 0.1.0. Level 2 adds {@link Command.DrainNode}, {@link Command.RetireCopy},
 * {@link Command.DropCopy#checkedAt} and the record of sessions ended by a restore. Level 3 adds object lock and
 * quotas. Level 4 adds encryption, lifecycle rules and packs. Level 5 adds blocking of SSE-C, lifecycle rules that are
 * stored without normalization, and {@link Command.ResetTime}. Level 6 adds erasure coding. Level 7 adds
 * recoding and several Raft peers in one process. Level 8 adds website configurations and
 * {@link Command.DeclareUserKey}. Level 9 adds the {@link IdentityCommand}s, 100 keys per user, and {@code jwt:}
 * condition keys in policies. Level 10 adds replica writes, version ids of any form, the import mark of a bucket, and
 * the action {@code flare:Replicate}. Level 11 adds change logs, targets, notifications and replication.
 * Level 12 adds the source of a login, the records of withdrawn grants and removed users, and key serial numbers.
 * It also adds SSE-KMS, renames, sequencers that follow the time, buckets that drop leading slashes, conditional changes of rules,
 * source stamps on delete markers, bucket history and forks. Level 13 adds the gaps in the log time, the grants of
 * declarations, the rules and checks of restores, lifecycle rules that keep more than 100 versions, key shares and keys in Vault.
 * It also adds announced version ids, conditional changes of settings, earlier notification rules, targets for root's buckets,
 * the settings of deleted buckets, the authors of changes in a history, the removal of unreadable objects, whole-store backups,
 * disk classes, users from LDAP, and the condition keys {@code flare:AllowedByUserPolicy} and {@code ldap:}.
 */
public final class FeatureLevel {

    /** The highest level that this release can read and write. */
    public static final int SUPPORTED = 13;

    /**
     * The lowest level at which this release accepts writes. The start raises a new or older store to it. Lower levels
     * matter only to the start, and to the state machine, which replays old log entries.
     */
    public static final int BASELINE = 12;

    /** The level that erasure coding requires. */
    public static final int ERASURE_CODING = 6;

    /** The level that recoding requires. */
    public static final int RECODING = 7;

    /** The level that a process requires before it adds Raft peers on its other disks. */
    public static final int LOCAL_PEERS = 7;

    /** The level from which the state machine refuses fewer copies than the coding scheme needs. */
    public static final int MINIMUM_COPIES = 7;

    /** The level that named policies, groups, key options, trust rules and users from identity providers require. */
    public static final int IDENTITY = 9;

    /** The level from which withdrawn grants, removed users and the serial numbers of access keys are recorded. */
    public static final int REVOCATIONS = 12;

    /** The level from which the sequencers of events follow the time. */
    public static final int TIME_SEQUENCERS = 12;

    /** The level from which a default retention counts from the log time. */
    public static final int RETENTION_FROM_LOG_TIME = 12;

    /** The level from which the time of a revocation allows for an identity provider's clock that is ahead. */
    public static final int SKEWED_REVOCATIONS = 13;

    /** The level from which enabling a disabled access key ends the sessions of that key. */
    public static final int RENEWED_KEYS = 13;

    /** The level from which the grants of declarations are recorded. */
    public static final int DECLARED_GRANTS = 13;

    /** The level that {@link Command.Conditional} requires. */
    public static final int CONDITIONAL_SETTINGS = 13;

    /** The level from which waiting events keep the notification rules of their time. */
    public static final int EARLIER_RULES = 13;

    /** The level from which a notification target can be limited to the buckets of root. */
    public static final int ROOT_TARGETS = 13;

    /** The level from which a deleted bucket's history keeps its settings for a recovery. */
    public static final int RECOVERED_SETTINGS = 13;

    /** The level from which a history records the user and the access key of each change. */
    public static final int HISTORY_AUTHORS = 13;

    /** The level from which a policy can deny or exclude single calls of MinIO's admin API. */
    public static final int DELEGATED_ACTIONS = 13;

    /** The level from which restores, forks, renames and imports obey the present rules of their bucket. */
    public static final int DESTINATION_RULES = 13;

    /** The level from which the disks may hold shares in place of the encryption key. */
    public static final int KEY_SHARES = 13;

    /** The level from which Vault may wrap the file key. */
    public static final int VAULT = 13;

    /** The level from which a lifecycle rule can keep more versions than S3 allows. */
    public static final int MANY_KEPT_VERSIONS = 13;

    /** The level that the condition key {@code flare:AllowedByUserPolicy} requires. */
    public static final int USER_POLICY_KEY = 13;

    /** The level that whole-store backups require. From this level, a rewritten blob records its origin. */
    public static final int STORE_BACKUPS = 13;

    /** The level that {@link Command.DiscardVersion} and {@link Command.DiscardPart} require. */
    public static final int DISCARDS = 13;

    /** The level that {@link Command.SetPrefixes} requires. */
    public static final int PREFIXES = 13;

    /** The level that users from an LDAP directory, linked groups and the {@code ldap:} condition keys require. */
    public static final int LDAP = 13;

    /** Disk classes, the class of a bucket, and lifecycle transitions. */
    public static final int DISK_CLASSES = 13;

    /** The remedy for a level that is too low. It names the highest level, so that one command enables every feature. */
    public static final String HOW_TO_RAISE =
            "The level rises automatically some time after all API processes run this version. "
                    + "To raise it as soon as they do, run 'flare settings set feature-level=" + SUPPORTED
                    + "'. After that, you cannot roll back to an older version";

    private FeatureLevel() {}

    /**
     * Returns the names of the voting processes that have no live session supporting the level. This includes stopped
     * processes, because they may restart with their old release.
     */
    public static List<String> votersWithout(int level, Set<String> voters, List<Query.SessionInfo> live) {
        Set<String> supporting = live.stream()
                .filter(session -> session.featureLevel() >= level)
                .map(Query.SessionInfo::process)
                .collect(Collectors.toSet());
        return voters.stream()
                .map(PeerIds::processOf)
                .distinct()
                .filter(voter -> !supporting.contains(
                        Command.OpenSession.processOf(voter).toString()))
                .sorted()
                .toList();
    }

    public static void check(String where, int level) throws IOException {
        if (level > SUPPORTED) {
            throw new IOException(
                    where + " has feature level " + level + ", but this version of Flare supports only up to "
                            + SUPPORTED + ". Start a newer version on this node.");
        }
    }
}
