package flare.node.startup;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.AddressBlock;
import flare.model.user.UserInfo;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Searches the metadata for state that requires root credentials, because older versions did not record that they were
 * set. Users and policies alone prove nothing: a server without credentials stores them too.
 *
 * @param ownNodes the data nodes of this process that register under its bind address
 */
record CredentialTraces(Metadata metadata, Set<UUID> ownNodes) {

    private static final int PAGE_ROWS = 1000;

    /** Must run before the data nodes register their current addresses. */
    boolean exist() {
        return hasListenedOnTheNetwork() || hasBucketOfAUser() || hasUserWithSignedSession();
    }

    private boolean hasListenedOnTheNetwork() {
        return read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .filter(node -> ownNodes.contains(node.uuid()))
                .flatMap(node ->
                        AddressBlock.parseAddress(
                                String.valueOf(node.url().getHost()).replaceAll("[\\[\\]]", ""))
                                .stream())
                .anyMatch(address -> !address.isLoopbackAddress());
    }

    /** Without credentials, no request acts as a user. */
    private boolean hasBucketOfAUser() {
        Optional<String> after = Optional.of("");
        while (after.isPresent()) {
            Query.BucketPage page = read(new Query.ListBuckets(Set.of(), "", after.get(), PAGE_ROWS));
            if (page.buckets().stream().anyMatch(bucket -> !bucket.owner().isEmpty())) {
                return true;
            }
            after = page.next();
        }
        return false;
    }

    private boolean hasUserWithSignedSession() {
        Optional<String> after = Optional.of("");
        while (after.isPresent()) {
            Query.UserPage page = read(new Query.ListUsers(after.get(), PAGE_ROWS));
            if (page.users().stream().anyMatch(CredentialTraces::hasSignedSession)) {
                return true;
            }
            after = page.next();
        }
        return false;
    }

    /** A provider's token and the end of sessions also create a session secret, but need no root credentials. */
    private static boolean hasSignedSession(UserInfo user) {
        return user.sessionSecret().isPresent()
                && user.sessionGeneration() == 0
                && !user.keys().isEmpty()
                && user.origin().isEmpty()
                && user.trustRules().isEmpty();
    }

    /** The read is linearizable, because a retry may reach a peer that is still catching up. */
    private <T> T read(Query<T> query) {
        return StartupRequests.READS.retry(() -> metadata.read(query));
    }
}
