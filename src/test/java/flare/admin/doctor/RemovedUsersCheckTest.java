package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemovedUsersCheckTest {

    private final InMemoryMetadata metadata = new InMemoryMetadata();

    @Test
    void warnsOfABucketPolicyThatNamesARemovedUserOfAProvider() {
        CanonicalId bob = new CanonicalId("b".repeat(CanonicalId.LENGTH));
        submit(new Command.CreateUser(
                new UserProfile(bob, new UserName("bob@corp"), Optional.empty(), Optional.empty()), Optional.empty()));
        for (int i = 0; i < 100; i++) {
            submit(new Command.CreateBucket(new BucketName("earlier-" + i), "", Map.of(), false));
        }
        Document policy = new Document("""
                {"Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/*",
                 "Principal": {"AWS": ["arn:aws:iam:::user/bob@corp", "arn:aws:iam:::user/local"]}}}
                """.getBytes(StandardCharsets.UTF_8));
        submit(new Command.CreateBucket(new BucketName("photos"), "", Map.of(DocumentKind.POLICY, policy), false));
        assertThat(check()).isEmpty();

        submit(new Command.RemoveUser(bob));

        assertThat(check()).singleElement().asString().contains("bucket photos", "bob@corp");
    }

    private List<Finding> check() {
        return new RemovedUsersCheck(metadata, Set.of("corp"))
                .run()
                .toCompletableFuture()
                .join();
    }

    private void submit(Command<?> command) {
        metadata.submit(command, Duration.ofSeconds(5)).toCompletableFuture().join();
    }
}
