package flare.admin.doctor;

import flare.auth.iam.UserService;
import flare.auth.policy.Policy;
import flare.model.BucketInfo.Document;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.util.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds stored policies that restrict less than the same text does in MinIO. Flare cannot translate them by itself,
 * because it does not know whether they were written for MinIO, and a translation also widens each Allow.
 */
public final class MinioPoliciesCheck implements Check {

    private static final int PAGE_SIZE = 100;

    /** Each limit needs a separate read of the metadata. */
    private static final int MAX_KEYS = 1_000;

    private final UserService users;

    public MinioPoliciesCheck(UserService users) {
        this.users = users;
    }

    @Override
    public String name() {
        return "policies";
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        Scan scan = new Scan();
        return scan.checkNamed("").thenCompose(done -> scan.checkUsers("")).thenApply(done -> scan.result());
    }

    /** The state of one run, whose steps never overlap. */
    private final class Scan {

        private final List<Finding> findings = new ArrayList<>();
        private int limitedKeys;

        CompletionStage<Void> checkNamed(String after) {
            return users.policies().listPolicies(after, PAGE_SIZE).thenCompose(page -> {
                page.forEach(
                        policy -> check(
                                "policy " + policy.name(),
                                policy.document(),
                                "If it was written for MinIO, run 'mc admin policy create' again. Otherwise, correct it with 'flare policy put'"));
                return page.size() < PAGE_SIZE
                        ? CompletableFuture.completedStage(null)
                        : checkNamed(page.get(PAGE_SIZE - 1).name().value());
            });
        }

        CompletionStage<Void> checkUsers(String after) {
            return users.list(after, PAGE_SIZE)
                    .thenCompose(page -> Stages.inSequence(page.users(), this::checkUser)
                            .thenCompose(
                                    done -> page.next().map(this::checkUsers).orElseGet(CompletableFuture::allOf)));
        }

        private CompletionStage<Void> checkUser(UserInfo user) {
            user.policies()
                    .forEach((name, json) -> check(
                            "policy " + name + " of user " + user.name(),
                            json,
                            "Correct it with 'flare user policy put'"));
            CompletionStage<Void> checked = CompletableFuture.completedStage(null);
            for (UserKey key : user.keys().values()) {
                if (key.limited() && ++limitedKeys <= MAX_KEYS) {
                    checked = checked.thenAcceptBoth(
                            users.findAccessKey(key.accessKey()),
                            (done, found) -> found.flatMap(UserService.KeyHolder::limit)
                                    .ifPresent(json -> check(
                                            "key " + key.accessKey() + " of user " + user.name(),
                                            json,
                                            "Set the key's policy again with 'mc admin accesskey edit --policy'")));
                }
            }
            return checked;
        }

        private void check(String subject, Document json, String remedy) {
            Policy.ofUser(json.bytes()).gaps().stream()
                    .findFirst()
                    .ifPresent(gap -> findings.add(Finding.warn(name(), subject, gap, remedy)));
        }

        List<Finding> result() {
            String unchecked = limitedKeys > MAX_KEYS
                    ? ". Only " + MAX_KEYS + " of " + limitedKeys + " keys with a limit were checked"
                    : "";
            return findings.isEmpty()
                    ? List.of(Finding.ok(name(), "cluster", "found no Deny that covers less than in MinIO" + unchecked))
                    : Finding.limit(findings);
        }
    }
}
