package flare.object.service;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.body;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadRef;
import flare.model.VersionLock;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey.Mode;
import flare.object.BodyChecks;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.MultipartService;
import flare.object.MultipartService.CompletedPart;
import flare.object.ObjectFixture;
import flare.object.ObjectService.CopyRequest;
import flare.object.ObjectService.CopySource;
import flare.object.ObjectService.PutRequest;
import flare.object.ObjectService.VersionRef;
import flare.object.Requests;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EncryptedObjectsTest {

    private static final BucketId ID = new BucketId(1);
    private static final ActorSystem system = ActorSystem.create("encrypted");
    private static final Optional<Encryption> CLUSTER = Optional.of(Encryption.SSE_S3);
    private static final CustomerKey KEY = key(1);

    private final ObjectFixture flare = ObjectFixture.of(system, 3, 2);
    private final MultipartService uploads = ((StreamingObjectService) flare.service).multipart(1);

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @AfterEach
    void close() {
        flare.close();
    }

    private static CustomerKey key(int seed) {
        return CustomerKey.of(randomBytes(seed, CustomerKey.BYTES));
    }

    private static Optional<Encryption> with(CustomerKey key) {
        return Optional.of(new Encryption(Optional.of(key)));
    }

    private static PutRequest request(String name, int length, Optional<Encryption> encryption) {
        return new PutRequest(
                BucketRef.named(BUCKET),
                ObjectKey.of(name),
                length % 2 == 0 ? Optional.of((long) length) : Optional.empty(),
                Optional.empty(),
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                BodyChecks.NONE,
                encryption,
                WriteCondition.NONE);
    }

    private ObjectInfo put(String name, byte[] bytes, Optional<Encryption> encryption) {
        return await(flare.service.put(request(name, bytes.length, encryption), body(bytes)));
    }

    private static VersionRef ref(String name, Optional<CustomerKey> key) {
        return new VersionRef(BucketRef.named(BUCKET), ObjectKey.of(name), Optional.empty(), key);
    }

    private byte[] get(String name, Optional<CustomerKey> key, Optional<ByteRange> range) {
        return await(flare.read(await(flare.service.get(ref(name, key), info -> range))))
                .toArray();
    }

    private byte[] get(String name) {
        return get(name, Optional.empty(), Optional.empty());
    }

    /** Returns the total stored size, counting one copy of each chunk. */
    private long storedBytes() {
        return flare.nodes.stream()
                        .flatMap(node -> node.copies.values().stream())
                        .mapToLong(bytes -> bytes.length)
                        .sum()
                / 2;
    }

    @Test
    void storesCiphertextAndReadsBackAnyRange() {
        Random random = new Random(1);
        for (int length : new int[] {0, 1, 4096, 4097, CHUNK_BYTES - 64, CHUNK_BYTES - 63, 3 * CHUNK_BYTES + 7}) {
            byte[] bytes = new byte[length];
            Arrays.fill(bytes, (byte) 'a');
            ObjectInfo info = put("o" + length, bytes, CLUSTER);

            assertThat(info.size()).isEqualTo(length);
            assertThat(info.extras().encryption().orElseThrow().mode()).isEqualTo(Mode.SSE_S3);
            assertThat(info.extras().checksum()).isPresent();
            assertThat(get("o" + length)).isEqualTo(bytes);
            for (int i = 0; length > 0 && i < 20; i++) {
                int from = random.nextInt(length);
                int wanted = 1 + random.nextInt(length - from);
                assertThat(get("o" + length, Optional.empty(), Optional.of(new ByteRange(from, wanted))))
                        .as("%d from %d of %d", wanted, from, length)
                        .isEqualTo(Arrays.copyOfRange(bytes, from, from + wanted));
            }
        }
        assertThat(flare.nodes)
                .flatExtracting(node -> node.copies.values())
                .isNotEmpty()
                .allSatisfy(copy -> assertThat(new String(copy, java.nio.charset.StandardCharsets.ISO_8859_1))
                        .doesNotContain("aaaa"));
    }

    /** The default checksum must cover the plaintext. */
    @Test
    void reportsSameMetadataAsWithoutEncryption() {
        byte[] bytes = randomBytes(1, 2 * CHUNK_BYTES + 1);
        ObjectInfo plain = put("plain", bytes, Optional.empty());
        ObjectInfo encrypted = put("encrypted", bytes, CLUSTER);

        assertThat(encrypted.etag()).isEqualTo(plain.etag());
        assertThat(encrypted.extras().checksum()).isEqualTo(plain.extras().checksum());
        assertThat(put("own", bytes, with(KEY)).etag())
                .isNotEqualTo(plain.etag())
                .endsWith("-1");
    }

    @Test
    void customerKeyIsRequiredOnlyForTheData() {
        byte[] bytes = randomBytes(2, CHUNK_BYTES + 1);
        put("own", bytes, with(KEY));
        put("other", bytes, CLUSTER);

        assertThat(get("own", Optional.of(KEY), Optional.empty())).isEqualTo(bytes);
        assertThat(fault(flare.service.get(ref("own", Optional.empty()), info -> Optional.empty())))
                .isEqualTo(Fault.INVALID_REQUEST);
        assertThat(fault(flare.service.get(ref("own", Optional.of(key(9))), info -> Optional.empty())))
                .isEqualTo(Fault.ACCESS_DENIED);
        assertThat(fault(flare.service.get(ref("other", Optional.of(KEY)), info -> Optional.empty())))
                .isEqualTo(Fault.INVALID_REQUEST);
    }

    private CopyRequest copying(String from, Optional<CustomerKey> key, String to, Optional<Encryption> encryption) {
        return new CopyRequest(
                new CopySource(ID, ObjectKey.of(from), Optional.empty(), sourceInfo -> {}, key),
                BucketRef.named(BUCKET),
                ObjectKey.of(to),
                UnaryOperator.identity(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                VersionLock.NONE,
                encryption,
                WriteCondition.NONE);
    }

    private ObjectInfo copy(String from, Optional<CustomerKey> key, String to, Optional<Encryption> encryption) {
        return await(flare.service.copy(copying(from, key, to, encryption))).copy();
    }

    @Test
    void copiesShareDataAndHaveTheirOwnKey() {
        byte[] bytes = randomBytes(3, CHUNK_BYTES + 1);
        put("a", bytes, CLUSTER);
        copy("a", Optional.empty(), "c", with(KEY));
        long stored = storedBytes();
        CustomerKey other = key(2);

        copy("a", Optional.empty(), "b", Optional.empty());
        copy("c", Optional.of(KEY), "d", with(other));
        ObjectInfo back = copy("d", Optional.of(other), "e", Optional.empty());
        await(flare.service.delete(Requests.current(BUCKET, ObjectKey.of("a")), WriteCondition.NONE, false));

        assertThat(storedBytes()).isEqualTo(stored);
        assertThat(back.extras().encryption().orElseThrow().mode()).isEqualTo(Mode.SSE_S3);
        assertThat(get("b")).isEqualTo(bytes);
        assertThat(get("c", Optional.of(KEY), Optional.empty())).isEqualTo(bytes);
        assertThat(get("d", Optional.of(other), Optional.empty())).isEqualTo(bytes);
        assertThat(get("e")).isEqualTo(bytes);
        assertThat(fault(flare.service.copy(copying("c", Optional.of(other), "f", Optional.empty()))))
                .isEqualTo(Fault.ACCESS_DENIED);
    }

    /** ETags are visible without the key, so they must not depend on the plaintext alone. */
    @Test
    void aCopyUnderACustomerKeyHasNoHashOfThePlaintextAsItsEtag() {
        byte[] bytes = randomBytes(3, 100);
        String md5 = put("single", bytes, CLUSTER).etag();
        UploadRef source = begin("parts", CLUSTER);
        String md5OfParts = complete(source, List.of(part(source, 1, bytes, Optional.empty())))
                .etag();

        assertThat(copy("single", Optional.empty(), "a", with(KEY)).etag()).doesNotContain(md5);
        assertThat(copy("parts", Optional.empty(), "b", with(KEY)).etag()).isNotEqualTo(md5OfParts);
        UploadRef upload = begin("c", with(KEY));
        PartInfo part = copyPart(upload, 1, "single", Optional.empty(), new ByteRange(0, 100), Optional.of(KEY));
        assertThat(part.etag()).doesNotContain(md5);
        assertThat(complete(upload, List.of(part)).etag()).isNotEqualTo(md5OfParts);
        for (String name : List.of("a", "b", "c")) {
            assertThat(get(name, Optional.of(KEY), Optional.empty())).isEqualTo(bytes);
        }
    }

    @Test
    void copyEncryptsUnencryptedSourceOnRequest() {
        for (int length : new int[] {0, 10, CHUNK_BYTES + 1}) {
            byte[] bytes = randomBytes(4, length);
            ObjectInfo plain = put("plain", bytes, Optional.empty());
            ObjectInfo copy = copy("plain", Optional.empty(), "copy", CLUSTER);

            assertThat(copy.extras().encryption()).isPresent();
            assertThat(copy.extras().checksum()).isEqualTo(plain.extras().checksum());
            assertThat(get("copy")).isEqualTo(bytes);
            assertThat(copy("plain", Optional.empty(), "same", Optional.empty())
                            .extras()
                            .encryption())
                    .isEmpty();
        }
    }

    private UploadRef begin(String name, Optional<Encryption> encryption) {
        ObjectKey key = ObjectKey.of(name);
        return new UploadRef(
                ID,
                key,
                await(uploads.create(new MultipartService.CreateRequest(
                        ID,
                        key,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.FULL_OBJECT,
                        encryption,
                        WriteCondition.NONE))));
    }

    private PartInfo part(UploadRef upload, int number, byte[] bytes, Optional<CustomerKey> key) {
        return await(uploads.putPart(
                new MultipartService.PartRequest(
                        upload, number, Optional.of((long) bytes.length), Optional.empty(), BodyChecks.NONE, key),
                body(bytes)));
    }

    private PartInfo copyPart(
            UploadRef upload,
            int number,
            String from,
            Optional<CustomerKey> ofSource,
            ByteRange range,
            Optional<CustomerKey> key) {
        return await(uploads.copyPart(new MultipartService.CopyPartRequest(
                        upload,
                        number,
                        new CopySource(ID, ObjectKey.of(from), Optional.empty(), sourceInfo -> {}, ofSource),
                        sourceInfo -> Optional.of(range),
                        key)))
                .part();
    }

    private ObjectInfo complete(UploadRef upload, List<PartInfo> parts) {
        return await(uploads.complete(new MultipartService.CompleteRequest(
                upload,
                parts.stream()
                        .map(part -> new CompletedPart(part.number(), part.etag(), Optional.empty()))
                        .toList(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WriteCondition.NONE,
                Optional.empty(),
                Optional::empty)));
    }

    /** Combines uploaded parts of any size with ranges copied from objects, for every encryption mode. */
    @Test
    void combinesUploadedAndCopiedParts() {
        byte[] source = randomBytes(5, 2 * CHUNK_BYTES + 9);
        put("plain", source, Optional.empty());
        put("cluster", source, CLUSTER);
        put("client", source, with(key(7)));
        put("small", Arrays.copyOf(source, 1000), CLUSTER);
        int border = CiphertextSize.PLAIN_FRAME_BYTES;
        for (Optional<Encryption> how : List.of(Optional.<Encryption>empty(), CLUSTER, with(KEY))) {
            Optional<CustomerKey> key = how.flatMap(Encryption::key);
            UploadRef upload = begin("whole", how);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            List<PartInfo> parts = new ArrayList<>();
            int number = 1;
            for (int length : new int[] {100, CHUNK_BYTES + 3, 1}) {
                byte[] bytes = randomBytes(number, length);
                parts.add(part(upload, number++, bytes, key));
                all.writeBytes(bytes);
            }
            for (ByteRange range : List.of(new ByteRange(border - 1, 2), new ByteRange(5, CHUNK_BYTES))) {
                parts.add(copyPart(upload, number++, "plain", Optional.empty(), range, key));
                parts.add(copyPart(upload, number++, "cluster", Optional.empty(), range, key));
                parts.add(copyPart(upload, number++, "client", Optional.of(key(7)), range, key));
                for (int i = 0; i < 3; i++) {
                    all.write(source, (int) range.offset(), (int) range.length());
                }
            }
            parts.add(copyPart(upload, number, "small", Optional.empty(), new ByteRange(10, 900), key));
            all.write(source, 10, 900);
            ObjectInfo info = complete(upload, parts);
            byte[] expected = all.toByteArray();

            assertThat(info.size()).isEqualTo(expected.length);
            assertThat(info.extras().encryption().map(wrapped -> wrapped.mode()))
                    .isEqualTo(how.map(Encryption::mode));
            assertThat(get("whole", key, Optional.empty())).isEqualTo(expected);
            Random random = new Random(2);
            for (int i = 0; i < 30; i++) {
                int from = random.nextInt(expected.length);
                int wanted = 1 + random.nextInt(expected.length - from);
                assertThat(get("whole", key, Optional.of(new ByteRange(from, wanted))))
                        .as("%s: %d from %d", how, wanted, from)
                        .isEqualTo(Arrays.copyOfRange(expected, from, from + wanted));
            }
            copy("whole", key, "again", CLUSTER);
            assertThat(get("again")).isEqualTo(expected);
        }
    }

    /** The parts of an upload share a key. If two also shared a salt, their XOR would reveal plaintext. */
    @Test
    void samePlaintextNeverGivesSameCiphertext() {
        byte[] bytes = randomBytes(1, CHUNK_BYTES - 64);
        UploadRef upload = begin("parts", CLUSTER);
        for (int number = 1; number <= 4; number++) {
            // A part that is sent again is a new attempt.
            part(upload, 1 + number / 2, bytes, Optional.empty());
        }
        List<String> stored = flare.nodes.stream()
                .flatMap(node -> node.copies.entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, copy -> Arrays.hashCode(copy.getValue()), (a, b) -> {
                    assertThat(a).as("copies of one chunk").isEqualTo(b);
                    return a;
                }))
                .values()
                .stream()
                .map(String::valueOf)
                .toList();

        assertThat(stored).hasSize(4).doesNotHaveDuplicates();
    }

    /** A client that resends a part may complete the upload with the ETag from either response. */
    @Test
    void aPartThatIsSentAgainHasTheSameEtag() {
        UploadRef upload = begin("again", with(KEY));
        byte[] bytes = randomBytes(1, CHUNK_BYTES);

        assertThat(part(upload, 1, bytes, Optional.of(KEY)).etag())
                .isEqualTo(part(upload, 1, bytes, Optional.of(KEY)).etag())
                .isNotEqualTo(
                        part(upload, 1, randomBytes(2, 10), Optional.of(KEY)).etag());
    }

    @Test
    void partRequiresTheKeyOfItsUpload() {
        UploadRef own = begin("own", with(KEY));
        UploadRef plain = begin("plain", Optional.empty());
        byte[] bytes = randomBytes(1, 100);

        assertThat(partFault(own, bytes, Optional.empty())).isEqualTo(Fault.INVALID_REQUEST);
        assertThat(partFault(own, bytes, Optional.of(key(9)))).isEqualTo(Fault.INVALID_REQUEST);
        assertThat(partFault(plain, bytes, Optional.of(KEY))).isEqualTo(Fault.INVALID_REQUEST);
    }

    private Fault partFault(UploadRef upload, byte[] bytes, Optional<CustomerKey> key) {
        return fault(uploads.putPart(
                new MultipartService.PartRequest(
                        upload, 1, Optional.of((long) bytes.length), Optional.empty(), BodyChecks.NONE, key),
                body(bytes)));
    }

    /** This also holds for a process that cached the bucket before default encryption was enabled. */
    @Test
    void appliesBucketDefaultEncryption() {
        byte[] small = randomBytes(1, 100);
        byte[] large = randomBytes(2, CHUNK_BYTES);
        await(flare.service.put(request("before", 100, Optional.empty()), ByteString.fromArray(small)));
        await(flare.metadata.submit(
                new Command.SetDocument(ID, DocumentKind.ENCRYPTION, Optional.of(new Document(new byte[1])))));

        ObjectInfo after =
                await(flare.service.put(request("small", 100, Optional.empty()), ByteString.fromArray(small)));
        assertThat(after.extras().encryption()).isPresent();
        assertThat(put("large", large, Optional.empty()).extras().encryption()).isPresent();
        assertThat(put("own", large, with(KEY))
                        .extras()
                        .encryption()
                        .orElseThrow()
                        .mode())
                .isEqualTo(Mode.SSE_C);
        await(flare.metadata.submit(new Command.SetDocument(ID, DocumentKind.ENCRYPTION, Optional.empty())));
        ObjectInfo plain =
                await(flare.service.put(request("plain", 100, Optional.empty()), ByteString.fromArray(small)));
        assertThat(plain.extras().encryption()).isEmpty();
        assertThat(get("before")).isEqualTo(small);
        assertThat(get("small")).isEqualTo(small);
        assertThat(get("large")).isEqualTo(large);
    }

    @Test
    void locatesChunksAndCopiesOfEncryptedObjects() {
        put("located", randomBytes(1, 3 * CHUNK_BYTES + 7), CLUSTER);
        ObjectLocator.Page page = await(((StreamingObjectService) flare.service)
                .locator()
                .page(new ObjectLocator.Request(BUCKET, ObjectKey.of("located"), Optional.empty(), 0, 10, true)));

        long end = 0;
        for (ObjectLocator.Piece piece : page.pieces()) {
            assertThat(piece.offset()).isEqualTo(end);
            assertThat(piece.copies()).hasSize(2);
            end += piece.length();
        }
        assertThat(end).isEqualTo(3 * CHUNK_BYTES + 7);
    }
}
