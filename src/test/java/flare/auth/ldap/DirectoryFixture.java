package flare.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.ConfigFactory;
import flare.auth.iam.UserService;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.InMemoryMetadata;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.telemetry.audit.AuditEntry;
import flare.testing.SetClock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A directory with anna in the group Staff, which is linked to Flare's group staff. */
abstract class DirectoryFixture {

    static final GroupName STAFF = new GroupName("staff");
    static final Origin CLIENT = new Origin(InetAddress.ofLiteral("192.0.2.1"), true);

    final SetClock clock = new SetClock();
    final InMemoryMetadata metadata = new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis);
    final UserService users = new UserService(metadata, Duration.ofSeconds(20), clock);
    TestDirectory ldap;
    LdapDirectory directory;

    @BeforeEach
    void startDirectory() throws Exception {
        ldap = new TestDirectory();
        ldap.addPerson("anna", "Staff");
        directory = create("");
        link(STAFF, "CN=staff, OU=groups, DC=Example");
        await(users.policies().changeGroup(STAFF, Change.adding(List.of(new PolicyName("readonly")))));
    }

    @AfterEach
    void stopDirectory() {
        ldap.close();
    }

    /** @param more settings in the block flare.ldap */
    void configure(String more) {
        directory = create(more);
    }

    private LdapDirectory create(String more) {
        Settings settings = Settings.of(ConfigFactory.parseString(ldap.settings()
                        + "flare.s3 { root-access-key = root-key, root-secret-key = root-secret }\nflare.ldap { "
                        + more + " }")
                .withFallback(ConfigFactory.defaultReference()));
        return new LdapDirectory(settings.ldap(), users, clock);
    }

    void link(GroupName group, String dn) {
        await(users.policies().linkGroup(group, Optional.of(dn)));
        await(directory.applyLinks());
    }

    UserInfo logIn(String name) {
        return await(attempt(name, TestDirectory.password(name)));
    }

    CompletionStage<UserInfo> attempt(String name, String password) {
        return directory.logIn(name, password, CLIENT, AuditEntry.NONE);
    }

    UserInfo user(String name) {
        return await(users.find(new UserName(name))).orElseThrow();
    }

    static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    static DirectoryException assertFails(CompletionStage<?> stage, DirectoryException.Kind kind, String... texts) {
        Throwable failure = catchThrowable(() -> await(stage));
        assertThat(failure).hasCauseInstanceOf(DirectoryException.class);
        DirectoryException error = (DirectoryException) FlareException.unwrap(failure);
        assertThat(error.kind()).as(error.getMessage()).isEqualTo(kind);
        Stream.of(texts).forEach(text -> assertThat(error).hasMessageContaining(text));
        return error;
    }
}
