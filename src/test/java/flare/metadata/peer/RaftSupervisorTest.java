package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.files.StoppedPeer;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RaftSupervisorTest {

    @TempDir
    Path root;

    @Test
    void waitsForTheDisksIfAllOfThemFail() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 3, "port = 0")) {
            process.start();
            process.awaitVoters(3);
            long applied = process.metadata().status().appliedIndex();
            process.stop();
            try (RaftSupervisor supervisor = process.supervise()) {
                for (int disk = 0; disk < 3; disk++) {
                    process.disks.fail(disk);
                }
                await().atMost(DiskProcess.LIMIT)
                        .failFast(() -> assertThat(process.failures).isEmpty())
                        .until(() -> supervisor.notReadyReasons().toString().contains("missing or failing"));
                assertThatThrownBy(() -> DiskProcess.get(supervisor.metadata().export()))
                        .hasMessageContaining("export --dir");

                for (int disk = 0; disk < 3; disk++) {
                    process.disks.restore(disk);
                }
                await().atMost(DiskProcess.LIMIT)
                        .failFast(() -> assertThat(process.failures).isEmpty())
                        .until(() -> supervisor.metadata().status().sessionLive());
                assertThat(supervisor.metadata().status().appliedIndex()).isGreaterThan(applied);
            }
        }
    }

    @Test
    void aProcessWithoutAWritableDiskReadsThroughTheOthersAndResumes() throws Exception {
        List<Integer> ports = List.of(FreePorts.run(10), FreePorts.run(10), FreePorts.run(10));
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "\"p" + i + "@127.0.0.1:" + ports.get(i) + "\"")
                .collect(Collectors.joining(",", "peers = [", "], port = "));
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 1, peers + ports.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 1, peers + ports.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, peers + ports.get(2))) {
            List<FutureTask<Boolean>> starts = Stream.of(a, b)
                    .map(process -> new FutureTask<>(() -> {
                        process.start();
                        return true;
                    }))
                    .toList();
            starts.forEach(start -> new Thread(start).start());
            try (RaftSupervisor supervisor = c.supervise()) {
                for (FutureTask<Boolean> start : starts) {
                    start.get();
                }
                Metadata metadata = supervisor.metadata();
                c.disks.makeReadOnly(0);
                await().atMost(DiskProcess.LIMIT)
                        .until(() -> supervisor.notReadyReasons().toString().contains("serves only reads"));

                BucketId bucket = DiskProcess.get(a.metadata().read(new Query.FindBucket(new BucketName("object"))))
                        .orElseThrow();
                for (int value = 0; value < 3; value++) {
                    a.put("key", value);
                    Query.OpenObject open = new Query.OpenObject(
                            bucket,
                            ObjectKey.of("key"),
                            Optional.empty(),
                            Optional.empty(),
                            metadata.session().id());
                    // Retry only errors, so that a stale result fails the test.
                    var opened = await().atMost(DiskProcess.LIMIT)
                            .ignoreExceptions()
                            .until(() -> DiskProcess.get(metadata.read(open)), result -> true);
                    assertThat(opened.info().etag()).isEqualTo(Integer.toString(value));
                }

                c.disks.restore(0);
                await().atMost(DiskProcess.LIMIT).until(() -> metadata.status().sessionLive());
            }
        }
    }

    @Test
    @Tag("full")
    void suspendedReadsOmitAWriteThatOnlyTheLeaderHasLogged() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 3, "port = 0")) {
            process.start();
            process.awaitVoters(3);
            process.stop();
            try (RaftSupervisor supervisor = process.supervise()) {
                Metadata metadata = supervisor.metadata();
                await().atMost(DiskProcess.LIMIT).until(() -> metadata.status().sessionLive());
                DiskProcess.get(metadata.submit(new Command.CreateBucket(new BucketName("acknowledged"))));
                Optional<String> id = await().atMost(DiskProcess.LIMIT)
                        .until(() -> metadata.status().leader(), Optional::isPresent);
                int leader = IntStream.range(0, 3)
                        .filter(disk -> process.peerOn(disk).equals(id))
                        .findAny()
                        .orElseThrow();
                process.disks.fail((leader + 1) % 3);
                process.disks.fail((leader + 2) % 3);
                // The followers stop asynchronously, so write until a command is not acknowledged.
                int number = 0;
                CompletableFuture<?> write;
                do {
                    write = metadata.submit(new Command.CreateBucket(LedgerState.name(++number)))
                            .toCompletableFuture();
                    CompletableFuture<?> pending = write;
                    await().atMost(DiskProcess.LIMIT)
                            .until(() -> pending.isDone()
                                    || metadata.status().leadingTerm().isEmpty());
                } while (write.isDone() && !write.isCompletedExceptionally());
                // The leader may have begun to remove the first follower that stopped, and then needs the other's log.
                List<String> voters = StoppedPeer.read(process.meta(leader))
                        .orElseThrow()
                        .voters()
                        .get(0);
                int follower = (leader + 1) % 3;
                boolean remains =
                        process.peerOn(follower).filter(voters::contains).isPresent();
                process.disks.restoreReadOnly(remains ? follower : (leader + 2) % 3);
                await().atMost(DiskProcess.LIMIT).until(supervisor::isReadOnly);

                assertThat(DiskProcess.get(metadata.read(new Query.FindBucket(new BucketName("acknowledged")))))
                        .isPresent();
                assertThat(DiskProcess.get(metadata.read(new Query.FindBucket(LedgerState.name(number)))))
                        .isEmpty();
            }
        }
    }
}
