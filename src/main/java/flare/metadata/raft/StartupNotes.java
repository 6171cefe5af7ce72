package flare.metadata.raft;

import flare.metadata.group.RaftMembers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log messages about the configuration of a peer without {@code flare.disks} that has just started. */
final class StartupNotes {

    private static final Logger LOG = LoggerFactory.getLogger(StartupNotes.class);

    private StartupNotes() {}

    static void log(LocalDivision division, RaftMembers members) {

        boolean matchesSettings = members.joins()
                || division.conf().getAllPeers().stream()
                        .allMatch(peer -> members.all().stream()
                                .anyMatch(member ->
                                        member.id().equals(peer.getId().toString())));
        if (!matchesSettings) {
            LOG.info(
                    "The Raft group's members are {}. flare.raft.peers ({}) was only used to bootstrap the group.",
                    division.conf().getAllPeers(),
                    members.all());
        }
    }
}
