package flare.metadata.raft;

import flare.config.InvalidSettingException;
import flare.config.RaftSettings;
import flare.metadata.PeerIds;
import flare.metadata.files.MetaDirectory;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.group.RaftTransport;
import flare.metadata.ratis.RatisProperties;
import flare.metadata.rows.DamagedStateException;
import flare.model.FlareException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.util.ExitUtils;

/** Starts the local Raft peer from its settings and directory. */
public final class PeerStart {

    /** Determines a peer's id and group, given its locked directory. */
    public interface Enrollment {
        Membership of(MetaDirectory directory) throws IOException;
    }

    public static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

    private final RaftSettings settings;
    private final String bind;
    private final LocalGroup local;
    private final RatisNode.Replicated replicated;
    private final Consumer<Throwable> onFailure;
    private final Supplier<List<RaftMembers.Member>> moved;

    /**
     * @param moved returns the peers whose addresses may differ from those in the Raft log
     * @param onFailure called once if the peer's state can no longer be trusted
     */
    public PeerStart(
            RaftSettings settings,
            String bind,
            RatisNode.Replicated replicated,
            LocalGroup local,
            Supplier<List<RaftMembers.Member>> moved,
            Consumer<Throwable> onFailure) {
        this.local = local;
        this.moved = moved;
        this.settings = settings;
        this.bind = bind;
        this.replicated = replicated;
        this.onFailure = onFailure;
    }

    /**
     * Starts the peer, which may not have a leader yet. Only the wait for other peers can be interrupted.
     *
     * @throws IOException with a message for the operator, if the directory cannot be used
     */
    public RatisNode start(Path metaDir, RaftMembers members, Enrollment enrollment) throws IOException {
        // Ratis would otherwise exit the JVM if another program takes the peer's port.
        ExitUtils.disableSystemExit();
        MetaDirectory directory = local.hasDisks() ? MetaDirectory.openOnDisk(metaDir) : MetaDirectory.open(metaDir);
        try {
            directory.reserve(local.hasDisks()).releaseIfNeeded();
            return openUninterruptibly(directory, members, enrollment.of(directory));
        } catch (IOException | RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /** Opens the peer on a separate thread, because an interrupt would close files that Ratis has locked. */
    private RatisNode openUninterruptibly(MetaDirectory directory, RaftMembers members, Membership membership)
            throws IOException {
        CompletableFuture<RatisNode> opened = new CompletableFuture<>();
        Runnable work = () -> {
            try {
                opened.complete(open(directory, members, membership));
            } catch (IOException | RuntimeException | Error e) {
                opened.completeExceptionally(e);
            }
        };
        new Thread(work, "raft-start").start();
        try {
            return opened.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private RatisNode open(MetaDirectory directory, RaftMembers members, Membership membership) throws IOException {
        // A listener must not have a short first timeout, because ListenerTimer has to stop it before it expires.
        boolean alone = settings.bootstrapsAlone()
                && !PeerIds.isLocal(membership.id())
                && directory.recordedVoters(membership.identity()).orElse(1) == 1;
        int port = membership.own().port();
        RaftProperties properties = local.hasDisks()
                ? RatisProperties.ofLocalPeer(settings, alone, directory.raft(), bind, port)
                : RatisProperties.of(settings, alone, directory.raft(), bind, port);
        RatisNode node = new RatisNode(settings, properties, membership, directory, replicated, local, onFailure);
        try {
            node.open(members, moved.get().stream().map(Member::toPeer).toList());
            return node;
        } catch (CompletionException e) {
            node.abandon();
            if (e.getCause() instanceof DamagedStateException damaged) {
                throw damaged;
            }
            throw new IOException(
                    "Cannot open the Raft log in " + directory.raft() + " (the files were left unchanged): "
                            + FlareException.rootMessage(e),
                    e);
        } catch (IOException | RuntimeException | Error e) {
            node.abandon();
            throw e;
        }
    }

    /** Throws {@link InvalidSettingException} if the Raft port would be open to other machines without TLS. */
    public static void rejectInsecure(RaftSettings settings, String bind, RaftTransport transport) throws IOException {
        if (!transport.isSecured()
                && !settings.insecure()
                && !InetAddress.getByName(bind).isLoopbackAddress()) {
            throw new InvalidSettingException("flare.bind = " + bind
                    + " is not allowed for the Raft port without flare.nodes-tls, because anyone who can "
                    + "reach the port could change the metadata. Configure flare.nodes-tls, use a loopback "
                    + "address, or set flare.raft.insecure = true");
        }
    }
}
