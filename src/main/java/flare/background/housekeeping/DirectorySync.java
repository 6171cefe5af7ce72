package flare.background.housekeeping;

import flare.auth.ldap.DirectoryException;
import flare.auth.ldap.DirectoryUsers;
import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.Searches;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserInfo;
import flare.sync.copy.Step;
import flare.util.Futures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Compares the users from an LDAP directory with their entries, so that keys and sessions follow removals and changes of groups.
 * An error or an incomplete result changes nothing, and raises an alarm.
 */
public final class DirectorySync implements Worker {

    private static final int PAGE_SIZE = 100;
    private static final Duration MAX_STEP = Duration.ofSeconds(2);
    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(30);

    /** People can still log in on other nodes, whose settings may differ. */
    private static final Duration INTERVAL_WITHOUT_DIRECTORY = Duration.ofMinutes(5);

    private final Optional<LdapDirectory> directory;
    private final DirectoryUsers users;
    private final BlockingMetadata metadata;
    private final LongSupplier nanoTime;

    private String after = "";
    private long passBeganNanos;
    private long checked;
    private Optional<Alarm> alarmOfPass = Optional.empty();
    private Optional<Alarm> alarm = Optional.empty();

    /** The result for a part of a page. {@code problem} names a user who was skipped. */
    private record Outcome(int users, Optional<Alarm> problem) {}

    public DirectorySync(
            Optional<LdapDirectory> directory, DirectoryUsers users, BlockingMetadata metadata, LongSupplier nanoTime) {
        this.directory = directory;
        this.users = users;
        this.metadata = metadata;
        this.nanoTime = nanoTime;
        this.passBeganNanos = nanoTime.getAsLong();
    }

    @Override
    public String name() {
        return "ldap-sync";
    }

    @Override
    public Step step() {
        if (after.isEmpty()) {
            passBeganNanos = nanoTime.getAsLong();
        }
        Query.UserPage page = metadata.read(new Query.ListUsers(after, PAGE_SIZE));
        List<UserInfo> people =
                page.users().stream().filter(UserInfo::isFromDirectory).toList();
        Optional<String> next = page.next();
        if (directory.isEmpty()) {
            // Nothing else would ever end these keys, which do not expire.
            people.forEach(user -> users.suspend(user, "the server has no settings for LDAP"));
        } else if (!people.isEmpty()) {
            try {
                Outcome outcome = Futures.join(directory.get().search(searches -> sync(people, searches)));
                checked += outcome.users();
                alarmOfPass = alarmOfPass.or(outcome::problem);
                if (outcome.users() < people.size()) {
                    next = Optional.of(people.get(outcome.users() - 1).name().value());
                }
            } catch (DirectoryException outage) {
                alarm = Optional.of(Alarm.other(
                        "Cannot check the users from LDAP, so they keep their access. " + outage.getMessage()));
                return new Step.Idle(Collections.min(List.of(interval(), MAX_RETRY_PAUSE)));
            }
        }
        after = next.orElse("");
        return next.isPresent() ? new Step.Busy(0) : endPass();
    }

    private Step endPass() {
        alarm = alarmOfPass;
        alarmOfPass = Optional.empty();
        Duration remaining = interval().minusNanos(nanoTime.getAsLong() - passBeganNanos);
        return new Step.Idle(Collections.max(List.of(remaining, interval().dividedBy(10))));
    }

    /** Checks at least one user, and stops when the step has taken long enough. */
    private Outcome sync(List<UserInfo> people, Searches searches) {
        long deadline = nanoTime.getAsLong() + MAX_STEP.toNanos();
        DirectoryUsers.Links links = users.readLinks();
        Optional<Alarm> problem = Optional.empty();
        int count = 0;
        do {
            UserInfo user = people.get(count++);
            try {
                users.sync(user, searches, links);
            } catch (DirectoryException e) {
                problem = Optional.of(Alarm.other("Cannot check user " + user.name()
                        + " in LDAP, so the user keeps the earlier groups. " + e.getMessage()));
                if (e.kind() == DirectoryException.Kind.UNAVAILABLE) {
                    // The next step reconnects. It skips this user, whose search may always time out.
                    break;
                }
            } catch (FlareException e) {
                if (e.fault() != Fault.PRECONDITION_FAILED) {
                    throw e;
                }
                // The user has changed since it was read. Reading it again keeps frequent changes from evading the
                // check.
                metadata.read(new Query.GetUser(user.id()))
                        .ifPresent(again -> users.sync(again, searches, users.readLinks()));
            }
        } while (count < people.size() && nanoTime.getAsLong() - deadline < 0);
        return new Outcome(count, problem);
    }

    private Duration interval() {
        return directory.map(ldap -> ldap.settings().syncInterval()).orElse(INTERVAL_WITHOUT_DIRECTORY);
    }

    @Override
    public Stats stats() {
        return new Stats(checked, -1, "", alarmOfPass.or(() -> alarm));
    }
}
