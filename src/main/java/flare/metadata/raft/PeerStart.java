package flare.metadata.raft;

import flare.config.InvalidSettingException;
import flare.config.RaftSettings;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.RatisProperties;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import flare.metadata.rows.DamagedStateException;
import flare.model.FlareException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;

/** Starts the local Raft peer from its settings and directory. */
public final class PeerStart {

    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

    private final RaftSettings settings;
    private final String bind;
    private final RatisNode.Replicated replicated;
    private final Consumer<Throwable> onFailure;

    private PeerStart(
            RaftSettings settings, String bind, RatisNode.Replicated replicated, Consumer<Throwable> onFailure) {
        this.settings = settings;
        this.bind = bind;
        this.replicated = replicated;
        this.onFailure = onFailure;
    }

    /**
     * Starts the peer, which may not have a leader yet. Only the wait for other peers can be interrupted.
     *
     * @param onFailure called once if the state can no longer be trusted; the process must then stop
     * @throws IOException with a message for the operator, if the directory cannot be used
     */
    public static RatisNode start(
            RaftSettings settings,
            Path metaDir,
            String bind,
            RatisNode.Replicated replicated,
            Consumer<Throwable> onFailure)
            throws IOException {
        if (!replicated.transport().isSecured()) {
            rejectInsecure(settings, bind);
        }
        RaftMembers members = RaftMembers.of(settings, bind);
        MetaDirectory directory = MetaDirectory.open(metaDir);
        try {
            Membership membership = Membership.of(directory, members, bind, JOIN_TIMEOUT, replicated.transport());
            return new PeerStart(settings, bind, replicated, onFailure)
                    .openUninterruptibly(directory, members, membership);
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
        RaftProperties properties = RatisProperties.of(
                settings,
                settings.bootstrapsAlone()
                        && directory.recordedVoters(membership.identity()).orElse(1) == 1,
                directory.raft(),
                bind,
                membership.own().port());
        RatisNode node = new RatisNode(settings, properties, membership, directory, replicated, onFailure);
        try {
            node.open(members);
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

    private static void rejectInsecure(RaftSettings settings, String bind) throws IOException {
        if (!settings.insecure() && !InetAddress.getByName(bind).isLoopbackAddress()) {
            throw new InvalidSettingException("flare.bind = " + bind
                    + " is not allowed for the Raft port without flare.nodes-tls, because anyone who can "
                    + "reach the port could change the metadata. Configure flare.nodes-tls, use a loopback "
                    + "address, or set flare.raft.insecure = true");
        }
    }
}
