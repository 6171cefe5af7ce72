package flare.metadata.ratis;

import flare.config.RaftSettings;
import flare.metadata.files.TornTail;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis configuration. Properties that affect correctness or performance are set explicitly, because Ratis
 * defaults change and some differ from the documentation. Only those in {@code flare.raft} can be tuned.
 */
public final class RatisProperties {

    /** Timeout for a call between peers or a forwarded batch, after which it is retried. */
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** A sole voter has no competitors, so its first election can start almost immediately. */
    private static final Duration ALONE_ELECTION_MIN = Duration.ofMillis(20);

    private static final Duration ALONE_ELECTION_MAX = Duration.ofMillis(60);

    /** The retry cache is useless here: each attempt has a new call id, and Flare deduplicates by operation id. */
    private static final Duration RETRY_CACHE_EXPIRY = Duration.ofSeconds(2);

    /** Effectively disables a Ratis check that closes the server after the process was paused for one minute. */
    private static final Duration CLOSE_THRESHOLD = Duration.ofDays(365);

    private static final int KEPT_SNAPSHOTS = 2;
    private static final long HEADROOM_BYTES = 1 << 20;
    /** Upper bound on the bytes that Ratis and the timestamp add to a log entry. */
    private static final long ENTRY_BYTES = 64 << 10;

    /** Responses can be larger than their commands, because some include all of an object's attributes. */
    private static final SizeInBytes MAX_MESSAGE = SizeInBytes.valueOf("128MB");

    /** Each peer keeps two log segments on the heap. */
    private static final long LOCAL_SEGMENT_BYTES = 2 << 20;

    /** Small, because one piece that times out restarts the whole transfer. */
    private static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.ONE_MB;

    private RatisProperties() {}

    public static RaftProperties of(RaftSettings settings, boolean alone, Path directory, String bind, int port) {
        RaftProperties properties = new RaftProperties();
        // By default, Ratis stores its log under /tmp.
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftConfigKeys.Rpc.setType(properties, new PromotionSafeGrpc());
        GrpcConfigKeys.setMessageSizeMax(properties, MAX_MESSAGE);
        GrpcConfigKeys.Server.setHost(properties, bind);
        GrpcConfigKeys.Server.setPort(properties, port);
        reads(properties, settings);
        log(properties, settings);
        elections(properties, settings, alone);
        snapshots(properties);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, duration(RETRY_CACHE_EXPIRY));
        RaftServerConfigKeys.setCloseThreshold(properties, duration(CLOSE_THRESHOLD));
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, duration(REQUEST_TIMEOUT));
        return properties;
    }

    /**
     * Returns the properties for one of several peers in this process. They use smaller buffers, because each peer has
     * its own.
     */
    public static RaftProperties ofLocalPeer(
            RaftSettings settings, boolean alone, Path directory, String bind, int port) {
        RaftProperties properties = of(settings, alone, directory, bind, port);
        long segment = Math.min(settings.segmentSize().bytes(), LOCAL_SEGMENT_BYTES);
        Log.setSegmentSizeMax(properties, size(segment));
        Log.setPreallocatedSize(properties, size(segment));
        Log.setSegmentCacheSizeMax(properties, size(segment));
        Log.setQueueByteLimit(properties, size(2 * appendBytes(settings)));
        return properties;
    }

    /** Returns the properties for status and admin calls. */
    public static RaftProperties client(Duration limit) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        GrpcConfigKeys.setMessageSizeMax(properties, MAX_MESSAGE);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, duration(limit));
        return properties;
    }

    private static void reads(RaftProperties properties, RaftSettings settings) {
        // By default, a deposed leader may serve stale reads. Flare uses its own ReadIndex class for reads, so this
        // setting is only a safeguard.
        Read.setOption(properties, Read.Option.LINEARIZABLE);
        // Leases require clocks that never pause, so they are unsafe if a machine is suspended.
        Read.setLeaderLeaseEnabled(properties, false);
        Read.setLeaderHeartbeatCheckEnabled(properties, true);
        Read.ReadIndex.setType(properties, Read.ReadIndex.Type.COMMIT_INDEX);
        Read.setTimeout(properties, duration(settings.readTimeout()));
    }

    private static void log(RaftProperties properties, RaftSettings settings) {
        Log.setUseMemory(properties, false);
        // Both flush modes would acknowledge entries that are not on disk. Async flush even ignores a failed sync.
        Log.setUnsafeFlushEnabled(properties, false);
        Log.setAsyncFlushEnabled(properties, false);
        Log.setForceSyncNum(properties, TornTail.MAX_ENTRIES_PER_SYNC);
        // If this were enabled, a follower would reject all appends after one failure until it is restarted.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.StateMachineData.setSync(properties, true);
        // Stop the peer if the middle of the log is corrupt. The other policy would silently truncate the log.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
        // If this were enabled, each change of the commit index would add a log entry, which halves the throughput of a
        // single client. After a restart, the peer gets the commit index from the leader instead.
        Log.setLogMetadataEnabled(properties, false);
        Log.setSegmentSizeMax(properties, size(settings.segmentSize().bytes()));
        // Don't preallocate more than the segment size, because Ratis would truncate the excess.
        Log.setPreallocatedSize(
                properties, size(Math.min(4 << 20, settings.segmentSize().bytes())));
        // An entry must fit in an append request, and an append request must fit in the write buffer.
        long append = appendBytes(settings);
        Log.Appender.setBufferByteLimit(properties, size(append));
        Log.setWriteBufferSize(properties, size(append + ENTRY_BYTES));
        // Purge up to the local snapshot. A follower that needs the purged entries receives the snapshot instead.
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgeGap(properties, 1);
        // Retry sooner than the default, which waits 5 s between calls to a peer that has long been down.
        Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,50, 500ms,1000");
        Log.Appender.setInstallSnapshotEnabled(properties, true);
        // Cache only one closed segment. Cached entries end up in the JVM's old generation, and each old-generation
        // garbage collection pauses the process for about 100 ms.
        Log.setSegmentCacheNumMax(properties, 1);
        Log.setSegmentCacheSizeMax(properties, size(settings.segmentSize().bytes()));
    }

    private static long appendBytes(RaftSettings settings) {
        return Math.max(4 << 20, settings.maxEntryBytes().bytes() + HEADROOM_BYTES);
    }

    /** Returns the size limit for one command. Ratis always rejects an entry larger than an append request. */
    public static long maxCommandBytes(RaftSettings settings) {
        return appendBytes(settings) - ENTRY_BYTES;
    }

    private static void elections(RaftProperties properties, RaftSettings settings, boolean alone) {
        Rpc.setTimeoutMin(properties, duration(settings.electionTimeoutMin()));
        Rpc.setTimeoutMax(properties, duration(settings.electionTimeoutMax()));
        if (alone) {
            Rpc.setFirstElectionTimeoutMin(properties, duration(ALONE_ELECTION_MIN));
            Rpc.setFirstElectionTimeoutMax(properties, duration(ALONE_ELECTION_MAX));
        }
        Rpc.setRequestTimeout(properties, duration(REQUEST_TIMEOUT));
        // Pre-vote keeps a peer that returns from a partition from deposing a healthy leader.
        LeaderElection.setPreVote(properties, true);
        // A leader that was paused for longer than the election timeout steps down when it resumes.
        LeaderElection.setLeaderStepDownWaitTime(properties, duration(settings.electionTimeoutMax()));
        // Forbid adding a majority of new members in one change, because that can lose committed entries.
        LeaderElection.setMemberMajorityAdd(properties, false);
        // A new listener may be unresponsive while it installs a snapshot. By default, Ratis waits only 6 s.
        RaftServerConfigKeys.setStagingTimeout(properties, duration(settings.joinSilence()));
    }

    private static void snapshots(RaftProperties properties) {
        // SnapshotPace decides when to take snapshots, because the Ratis trigger ignores the log's size and retries a
        // failed snapshot after every entry. The Ratis trigger stays enabled only to get a snapshot at shutdown.
        Snapshot.setAutoTriggerEnabled(properties, true);
        Snapshot.setAutoTriggerThreshold(properties, Long.MAX_VALUE);
        Snapshot.setRetentionFileNum(properties, KEPT_SNAPSHOTS);
        // Take a snapshot at shutdown, so that the next start has nothing to replay.
        Snapshot.setTriggerWhenStopEnabled(properties, true);
        Snapshot.setCreationGap(properties, 1);
        Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK);
    }

    private static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static SizeInBytes size(long bytes) {
        return SizeInBytes.valueOf(bytes);
    }
}
