package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.body;
import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.Locations;
import flare.admin.json.LocatedObject;
import flare.model.BucketId;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.PartInfo;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.object.MultipartService.CompleteRequest;
import flare.object.MultipartService.CompletedPart;
import flare.object.MultipartService.CopyPartRequest;
import flare.object.MultipartService.CreateRequest;
import flare.object.MultipartService.PartRequest;
import flare.object.ObjectService.CopySource;
import flare.object.service.ObjectLocator;
import flare.object.service.StreamingObjectService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parts, copies, encryption and locating for objects that are stored in stripes. */
class CodedObjectsTest extends StripeFixture {

    private static final BucketId ID = new BucketId(1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsAndLocatesUploadedAndCopiedPartsWithTwoNodesDown(boolean encrypted) {
        ObjectFixture flare = coded(CODING, NEVER, 0);
        Optional<Encryption> encryption = encrypted ? Optional.of(Encryption.SSE_S3) : Optional.empty();
        UploadRef source = begin(flare, encryption);
        complete(flare, source, putPart(flare, source, 1));
        flare.node(2).down = true;
        flare.node(4).down = true;
        flare.unusable.addAll(List.of(new NodeId(2), new NodeId(4)));

        ByteRange copied = new ByteRange(3L * CHUNK_BYTES + 11, 2L * CHUNK_BYTES + 5);
        byte[] copiedBytes = Arrays.copyOfRange(CONTENT, (int) copied.offset(), (int) copied.end());
        UploadRef upload = begin(flare, encryption);
        CopySource from = new CopySource(ID, KEY, Optional.empty(), info -> {}, Optional.empty());
        PartInfo copy = await(uploads(flare)
                        .copyPart(new CopyPartRequest(upload, 1, from, info -> Optional.of(copied), Optional.empty())))
                .part();
        complete(flare, upload, copy, putPart(flare, upload, 2));

        RunningChecksum checksum = RunningChecksum.of(ChecksumAlgorithm.CRC32C);
        checksum.update(ByteBuffer.wrap(copiedBytes));
        assertThat(copy.checksum().orElseThrow().value())
                .isEqualTo(Base64.getEncoder().encodeToString(checksum.finish()));
        ByteString expected = ByteString.fromArray(copiedBytes).concat(ByteString.fromArray(CONTENT));
        assertThat(Arrays.mismatch(flare.get(), expected.toArray())).isEqualTo(-1);
        for (int offset = 7; offset + 70_000 < expected.size(); offset += 200_003) {
            assertThat(flare.get(Optional.of(new ByteRange(offset, 70_000))))
                    .isEqualTo(expected.slice(offset, offset + 70_000).toArray());
        }

        List<LocatedObject.Piece> pieces = locate(flare, 256, false);
        assertThat(locate(flare, 1, false)).isEqualTo(pieces);
        assertThat(pieces)
                .extracting(piece -> Objects.requireNonNull(piece.chunk()).replaceFirst(".*/", ""))
                .containsExactly("3", "6", "7", "0", "1", "2", "3", "6", "7", "8");
        assertThat(pieces.get(3).offset()).isEqualTo(copied.length());
        assertThat(pieces.stream().mapToLong(LocatedObject.Piece::length).sum()).isEqualTo(expected.size());
    }

    @Test
    void locateJudgesDamageByStripeAndReportsBadParity() {
        ObjectFixture flare = storedInStripes();
        assertThat(stripeOf(flare, 0, true).state()).isEqualTo("healthy");
        flare.node(6).flip(shard(5).id(), 1);
        for (int node = 1; node <= 3; node++) {
            flare.node(node).copies.remove(stripes.get(1).shards().get(node - 1).id());
        }

        LocatedObject.Stripe first = stripeOf(flare, 0, true);
        assertThat(first.state()).isEqualTo("degraded");
        assertThat(first.spareShards()).isEqualTo(1);
        assertThat(first.missingShards()).containsExactly(shard(5).id().toString());
        assertThat(first.parity())
                .extracting(parity -> parity.copies().get(0).check())
                .containsExactly("sound", "corrupt");
        assertThat(stripeOf(flare, 4, true).state()).isEqualTo("damaged");

        Awaitility.await().untilAsserted(() -> assertThat(missing(flare)).containsExactly(5));
        assertThat(stripeOf(flare, 0, false).state()).isEqualTo("degraded");
        assertThat(stripeOf(flare, 4, false).missingShards()).isEmpty();
    }

    @Test
    void locateDoesNotCountUnavailableShardsAsSpare() {
        ObjectFixture flare = storedInStripes();
        LocatedObject.Stripe degraded = firstStripe(flare, false, 2, 6);
        assertThat(degraded.state()).isEqualTo("degraded");
        assertThat(degraded.spareShards()).isZero();
        assertThat(degraded.missingShards()).isEmpty();
        assertThat(degraded.unavailableShards())
                .containsExactly(shard(1).id().toString(), shard(5).id().toString());

        LocatedObject.Stripe unavailable = firstStripe(flare, false, 1, 2, 6);
        assertThat(unavailable.state()).isEqualTo("unavailable");
        assertThat(unavailable.spareShards()).isEqualTo(-1);

        assertThat(firstStripe(flare, true, 2, 6).state())
                .as("verification takes precedence over outdated node health")
                .isEqualTo("healthy");
    }

    @Test
    void shardThatCannotBeVerifiedIsUnavailableButNotMissing() {
        ObjectLocator locator = ((StreamingObjectService) storedInStripes().service).locator();
        ObjectLocator.Page page =
                await(locator.page(new ObjectLocator.Request(BUCKET, KEY, Optional.empty(), 0, 1, true)));
        ObjectLocator.LocatedStripe verified = page.pieces().get(0).stripe().orElseThrow();
        ObjectLocator.Copy copy = verified.copiesOf(shard(2)).get(0);
        ObjectLocator.Check timedOut = new ObjectLocator.Check(ObjectLocator.Verdict.UNKNOWN, "the check timed out");
        Map<ChunkId, List<ObjectLocator.Copy>> copies = new HashMap<>(verified.copies());
        copies.put(shard(2).id(), List.of(new ObjectLocator.Copy(copy.node(), copy.status(), Optional.of(timedOut))));

        ObjectLocator.LocatedStripe stripe = new ObjectLocator.LocatedStripe(verified.stripe(), copies);
        assertThat(stripe.missingShards()).isEmpty();
        assertThat(stripe.unavailableShards(Set.of()))
                .extracting(ChunkRecord::id)
                .containsExactly(shard(2).id());
    }

    private static LocatedObject.Stripe firstStripe(ObjectFixture flare, boolean verify, Integer... unreadableNodes) {
        ObjectLocator locator = ((StreamingObjectService) flare.service).locator();
        ObjectLocator.Request request = new ObjectLocator.Request(BUCKET, KEY, Optional.empty(), 0, 1, verify);
        Map<NodeId, String> unreadable =
                Stream.of(unreadableNodes).collect(Collectors.toMap(NodeId::new, node -> "no response"));
        LocatedObject page = Locations.of(BUCKET, await(locator.page(request)), unreadable);
        return Objects.requireNonNull(page.pieces().get(0).stripe());
    }

    private static LocatedObject.Stripe stripeOf(ObjectFixture flare, int piece, boolean verify) {
        return Objects.requireNonNull(locate(flare, 256, verify).get(piece).stripe());
    }

    private static List<LocatedObject.Piece> locate(ObjectFixture flare, int limit, boolean verify) {
        ObjectLocator locator = ((StreamingObjectService) flare.service).locator();
        List<LocatedObject.Piece> pieces = new ArrayList<>();
        Long from = 0L;
        while (from != null) {
            ObjectLocator.Request request =
                    new ObjectLocator.Request(BUCKET, KEY, Optional.empty(), from, limit, verify);
            LocatedObject page = Locations.of(BUCKET, await(locator.page(request)), Map.of());
            pieces.addAll(page.pieces());
            from = page.next();
        }
        return pieces;
    }

    private static MultipartService uploads(ObjectFixture flare) {
        return ((StreamingObjectService) flare.service).multipart();
    }

    private static UploadRef begin(ObjectFixture flare, Optional<Encryption> encryption) {
        CreateRequest request = new CreateRequest(
                ID,
                KEY,
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                Optional.of(ChecksumAlgorithm.CRC32C),
                Checksum.Type.FULL_OBJECT,
                encryption,
                WriteCondition.NONE);
        return new UploadRef(ID, KEY, await(uploads(flare).create(request)));
    }

    private static PartInfo putPart(ObjectFixture flare, UploadRef upload, int number) {
        PartRequest request = new PartRequest(
                upload,
                number,
                Optional.of((long) CONTENT.length),
                Optional.empty(),
                BodyChecks.NONE.orStoring(ChecksumAlgorithm.CRC32C),
                Optional.empty());
        return await(uploads(flare).putPart(request, body(CONTENT)));
    }

    private static void complete(ObjectFixture flare, UploadRef upload, PartInfo... parts) {
        List<CompletedPart> completed = Stream.of(parts)
                .map(part -> new CompletedPart(part.number(), part.etag(), Optional.empty()))
                .toList();
        await(uploads(flare)
                .complete(new CompleteRequest(
                        upload,
                        completed,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        WriteCondition.NONE,
                        Optional.empty(),
                        Optional::empty)));
    }
}
