package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import flare.admin.json.TimeReset;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketName;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataAdministrationTest {

    private static final Instant RIGHT = Instant.parse("2026-12-26T07:00:00Z");
    private static final Instant AHEAD = RIGHT.plus(Duration.ofDays(400));

    private StoredMetadata metadata;

    @BeforeEach
    void startOnceWithAClockThatIsAhead(@TempDir Path directory) throws Exception {
        metadata = new StoredMetadata(directory.resolve("state"));
        metadata.now = AHEAD;
        metadata.execute(new Command.CreateBucket(new BucketName("future")));
        metadata.now = RIGHT;
    }

    @AfterEach
    void stop() {
        metadata.close();
    }

    @Test
    void setsTheTimeBackOnce() {
        assertThat(reset(metadata, RIGHT)).isEqualTo(new TimeReset(true, AHEAD.toString(), RIGHT.toString()));
        assertThat(reset(metadata, RIGHT)).isEqualTo(new TimeReset(false, RIGHT.toString(), RIGHT.toString()));
    }

    @Test
    void countsDowntimeOnlyIfTheOperatorNamesTheSameDate() throws Exception {
        metadata.finishUpgrade();
        reset(metadata, RIGHT);
        metadata.jump(Duration.ofDays(3));
        MetadataAdministration administration = administration(metadata, metadata.now);

        assertThatThrownBy(() -> administration
                        .confirmTime(LocalDate.parse("2026-12-26"), false)
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("Correct the servers' clocks");
        assertThat(metadata.state.query(new Query.GetTimeGaps()).gaps()).hasSize(1);

        assertThat(administration
                        .confirmTime(LocalDate.parse("2026-12-29"), false)
                        .toCompletableFuture()
                        .join()
                        .downtimeSeconds())
                .isCloseTo(Duration.ofDays(3).toSeconds(), within(1L));
        assertThat(metadata.state.query(new Query.GetTimeGaps()).gaps()).isEmpty();
    }

    @Test
    void serverWithSlowClockCannotSetTimeBeforeOtherVoters() {
        assertThatThrownBy(() -> reset(metadata, RIGHT.minus(Duration.ofDays(1))))
                .hasMessageContaining("The other voters' clocks are ahead, so the metadata time is still " + RIGHT);
        assertThat(metadata.state.query(new Query.GetTime())).isEqualTo(RIGHT);
    }

    @Test
    void votersWithSlowClocksCannotSetTimeBeforeServerClock() {
        metadata.now = RIGHT.minus(Duration.ofDays(1));
        assertThat(reset(metadata, RIGHT).after()).isEqualTo(RIGHT.toString());
    }

    private static TimeReset reset(Metadata metadata, Instant clock) {
        return administration(metadata, clock).resetTime().toCompletableFuture().join();
    }

    private static MetadataAdministration administration(Metadata metadata, Instant clock) {
        return new MetadataAdministration(
                new MetadataReader(metadata, Duration.ofSeconds(5)), Clock.fixed(clock, ZoneOffset.UTC));
    }
}
