package flare.object.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.Salt;
import flare.util.memory.BufferPool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CipherFlowsTest {

    private static final int PIECE = CiphertextSize.PLAIN_FRAME_BYTES;
    private static final SecretKey256 KEY = SecretKey256.of(new byte[SecretKey256.BYTES]);

    private static ActorSystem system;

    private final Random random = new Random(1);
    private final FrameCipher cipher = KEY.frameCipher(Salt.random(random));

    @BeforeAll
    static void start() {
        system = ActorSystem.create();
    }

    @AfterAll
    static void stop() {
        TestKit.shutdownActorSystem(system);
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 15, 16, PIECE - 1, PIECE, PIECE + 1, 2 * PIECE, 3 * PIECE + 17})
    void decryptsEveryRange(int length) {
        byte[] plain = bytes(length);
        ByteString ciphertext = CipherFlows.encrypt(cipher, ByteString.fromArray(plain));

        assertThat(ciphertext.size()).isEqualTo((int) CiphertextSize.of(length));
        for (int i = 0; i < 50; i++) {
            int offset = i == 0 ? 0 : random.nextInt(length);
            int wanted = i == 0 ? length : 1 + random.nextInt(length - offset);
            EncryptedRange run = new EncryptedRange(cipher, length, new ByteRange(offset, wanted));
            ByteRange pieces = run.frames();
            ByteString read = ciphertext.slice((int) pieces.offset(), (int) pieces.end());

            assertThat(CipherFlows.decrypt(List.of(run), read).toArray())
                    .isEqualTo(Arrays.copyOfRange(plain, offset, offset + wanted));
        }
    }

    /** The pool overwrites released arrays, so a frame that spans two inputs fails if its start was not copied. */
    @ParameterizedTest
    @ValueSource(ints = {128 * 1024, 80 * 1024})
    void releasesEachInputAfterItsLastUse(int inputBytes) {
        byte[] plain = bytes(10 * PIECE);
        ByteString ciphertext = CipherFlows.encrypt(cipher, ByteString.fromArray(plain));
        Decryptor decryptor =
                new Decryptor(List.of(new EncryptedRange(cipher, plain.length, new ByteRange(0, plain.length)))
                        .iterator());

        ByteString decrypted = ByteString.emptyByteString();
        for (int from = 0; from < ciphertext.size(); from += inputBytes) {
            ByteString part = ciphertext.slice(from, from + inputBytes);
            byte[] input = part.toArray();
            ByteString output = decryptor.update(BufferPool.markLastUse(BufferPool.track(input)));
            decrypted = decrypted.concat(output);
            assertThat(Arrays.equals(input, part.toArray())).as("unreleased").isFalse();
        }

        assertThat(decrypted.toArray()).isEqualTo(plain);
    }

    @Test
    void readsOnlyTheFramesOfARange() {
        long length = 10L * PIECE;

        assertThat(CiphertextSize.framesOf(new ByteRange(PIECE, 1), length))
                .isEqualTo(new ByteRange(CiphertextSize.FRAME_BYTES, CiphertextSize.FRAME_BYTES));
        assertThat(CiphertextSize.framesOf(new ByteRange(PIECE - 1, 2), length))
                .isEqualTo(new ByteRange(0, 2 * CiphertextSize.FRAME_BYTES));
        assertThat(CiphertextSize.framesOf(new ByteRange(length - 1, 1), length).end())
                .isEqualTo(CiphertextSize.of(length));
    }

    /** Buffer boundaries affect neither the ciphertext nor the decrypted result. */
    @Test
    void doesNotDependOnBufferBoundaries() throws Exception {
        for (int round = 0; round < 20; round++) {
            byte[] first = bytes(1 + random.nextInt(4 * PIECE));
            byte[] second = bytes(1 + random.nextInt(2 * PIECE));
            FrameCipher other = KEY.frameCipher(Salt.random(random));
            int begin = random.nextInt(3) * PIECE;
            ByteString whole = CipherFlows.encrypt(cipher, ByteString.fromArray(first));
            ByteString streamed = run(cut(first))
                    .via(CipherFlows.encrypting(cipher, 0))
                    .runFold(ByteString.emptyByteString(), ByteString::concat, system)
                    .toCompletableFuture()
                    .get(10, TimeUnit.SECONDS);
            assertThat(streamed).isEqualTo(whole);

            int offset = Math.min(begin, first.length - 1);
            List<EncryptedRange> runs = List.of(
                    new EncryptedRange(cipher, first.length, new ByteRange(offset, first.length - offset)),
                    new EncryptedRange(other, second.length, new ByteRange(0, second.length)));
            ByteString pieces = whole.drop((int) runs.get(0).frames().offset())
                    .concat(CipherFlows.encrypt(other, ByteString.fromArray(second)));
            ByteString opened = run(cut(pieces.toArray()))
                    .via(CipherFlows.decrypting(runs))
                    .runFold(ByteString.emptyByteString(), ByteString::concat, system)
                    .toCompletableFuture()
                    .get(10, TimeUnit.SECONDS);
            assertThat(opened)
                    .isEqualTo(ByteString.fromArray(first).drop(offset).concat(ByteString.fromArray(second)));
        }
    }

    private static Source<ByteString, ?> run(List<ByteString> pieces) {
        return Source.from(pieces);
    }

    private List<ByteString> cut(byte[] bytes) {
        List<ByteString> cut = new ArrayList<>();
        for (int from = 0; from < bytes.length; ) {
            int until = Math.min(bytes.length, from + 1 + random.nextInt(random.nextBoolean() ? 100_000 : 5_000));
            cut.add(ByteString.fromArray(Arrays.copyOfRange(bytes, from, until)));
            from = until;
        }
        return cut;
    }

    /** Each chunk of an object is encrypted separately, starting at a frame boundary. */
    @Test
    void encryptsFromAnyFrame() {
        byte[] plain = bytes(5 * PIECE + 3);
        ByteString whole = CipherFlows.encrypt(cipher, ByteString.fromArray(plain));
        Encryptor behind = new Encryptor(cipher, 2);
        ByteString rest =
                behind.update(ByteString.fromArray(plain).drop(2 * PIECE)).concat(behind.finish());

        assertThat(rest).isEqualTo(whole.drop(2 * CiphertextSize.FRAME_BYTES));
    }

    @Test
    void rejectsAnyFlippedBit() {
        int length = 2 * PIECE + 100;
        byte[] ciphertext =
                CipherFlows.encrypt(cipher, ByteString.fromArray(bytes(length))).toArray();
        for (int i = 0; i < 200; i++) {
            byte[] flipped = ciphertext.clone();
            flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            assertDamaged(length, ByteString.fromArray(flipped));
        }
    }

    @Test
    void rejectsTruncatedData() {
        int length = 3 * PIECE;
        ByteString ciphertext = CipherFlows.encrypt(cipher, ByteString.fromArray(bytes(length)));

        assertDamaged(length, ciphertext.dropRight(1));
        assertDamaged(length, ciphertext.dropRight(CiphertextSize.TAG_BYTES));
        assertDamaged(length, ciphertext.take(2 * CiphertextSize.FRAME_BYTES));
        assertDamaged(length, ByteString.emptyByteString());
        assertDamaged(length, ciphertext.concat(ByteString.fromString("x")));
    }

    @Test
    void rejectsReorderedFrames() {
        int length = 3 * PIECE;
        ByteString ciphertext = CipherFlows.encrypt(cipher, ByteString.fromArray(bytes(length)));
        ByteString first = ciphertext.take(CiphertextSize.FRAME_BYTES);
        ByteString second = ciphertext.slice(CiphertextSize.FRAME_BYTES, 2 * CiphertextSize.FRAME_BYTES);
        ByteString third = ciphertext.drop(2 * CiphertextSize.FRAME_BYTES);

        assertDamaged(length, second.concat(first).concat(third));
        assertDamaged(length, first.concat(first).concat(third));
    }

    @Test
    void rejectsWrongKeyOrSalt() {
        ByteString ciphertext = CipherFlows.encrypt(cipher, ByteString.fromArray(bytes(100)));
        ByteRange all = new ByteRange(0, 100);
        SecretKey256 other = SecretKey256.random(new java.security.SecureRandom());

        for (FrameCipher wrong : List.of(other.frameCipher(new Salt(1, 1)), KEY.frameCipher(new Salt(1, 1)))) {
            assertThatThrownBy(() -> CipherFlows.decrypt(List.of(new EncryptedRange(wrong, 100, all)), ciphertext))
                    .isInstanceOf(FlareException.class);
        }
    }

    private void assertDamaged(int length, ByteString ciphertext) {
        EncryptedRange all = new EncryptedRange(cipher, length, new ByteRange(0, length));
        assertThatThrownBy(() -> CipherFlows.decrypt(List.of(all), ciphertext))
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(Fault.DATA_DAMAGED));
    }

    @Test
    void mapsPlaintextOffsetsToCiphertext() {
        assertThat(CiphertextSize.of(0)).isZero();
        assertThat(CiphertextSize.of(1)).isEqualTo(17);
        assertThat(CiphertextSize.of(PIECE)).isEqualTo(CiphertextSize.FRAME_BYTES);
        for (int i = 0; i < 1000; i++) {
            int plain = random.nextInt(10 * PIECE);
            long border = CiphertextSize.plainBefore(CiphertextSize.of(plain));
            assertThat(border).isLessThanOrEqualTo(plain).isGreaterThan(plain - PIECE);
            assertThat(CiphertextSize.plainBefore(CiphertextSize.of(border))).isEqualTo(border);
        }
    }
}
