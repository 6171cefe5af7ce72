package flare.sync.backup.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.backup.BackupException;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFilesTest {

    private static final BackupKey KEY = BackupKey.generate();
    private static final Item.Id ID = new Item.Id(1, 2);
    private static final int FRAME = FileCipher.FRAME_BYTES;

    private final Path directory;
    private final Repository repository;

    BackupFilesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.repository = new Location(directory.toString(), null, null, null).open();
    }

    @ParameterizedTest
    @ValueSource(ints = {25, FRAME - 1, FRAME, FRAME + 1, Bundle.FILE_BYTES, Bundle.FILE_BYTES + 1})
    void readsBackABundleOfAnyLength(int bundleBytes) throws IOException {
        byte[] content = random(bundleBytes - Item.HEADER_BYTES);
        Bundle bundle = write(content);

        assertThat(bundle.bytes()).isEqualTo(bundleBytes);
        assertThat(repository.listBundles().test(bundle)).isTrue();
        assertThat(Arrays.equals(read(bundle, KEY), content)).isTrue();
    }

    @Test
    void rejectsEveryFlippedByteEveryCutAndAnAddedByte() throws IOException {
        Bundle bundle = write(random(10));
        Path file = directory.resolve(bundle.files().getFirst());
        byte[] intact = Files.readAllBytes(file);

        List<byte[]> damaged = new ArrayList<>(List.of(Arrays.copyOf(intact, intact.length + 1)));
        for (int at = 0; at < intact.length; at++) {
            damaged.add(Arrays.copyOf(intact, at));
            damaged.add(intact.clone());
            damaged.getLast()[at] ^= (byte) 0x80;
        }
        for (byte[] bytes : damaged) {
            Files.write(file, bytes);
            assertThatThrownBy(() -> read(bundle, KEY))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining(bundle.files().getFirst());
        }
    }

    @Test
    void rejectsAnotherKeyAFileOfAnotherBundleAndAShortenedBundle() throws IOException {
        Bundle bundle = write(random(2 * FRAME));
        Bundle other = write(random(2 * FRAME));
        Path file = directory.resolve(bundle.files().getFirst());
        assertThatThrownBy(() -> read(bundle, BackupKey.generate())).isInstanceOf(BackupException.class);

        Bundle shortened = new Bundle(bundle.name(), bundle.kind(), FRAME, bundle.index());
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) shortened.storedBytes()));
        try (BundleReader reader = new BundleReader(repository, KEY, shortened)) {
            assertThatThrownBy(() -> reader.item(0)).isInstanceOf(BackupException.class);
        }

        Files.copy(directory.resolve(other.files().getFirst()), file, StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> read(bundle, KEY)).isInstanceOf(BackupException.class);
    }

    @Test
    void aDamagedFrameDoesNotCostTheOthers() throws IOException {
        byte[] content = random(3 * FRAME);
        Bundle bundle = write(content);
        Path file = directory.resolve(bundle.files().getFirst());
        byte[] stored = Files.readAllBytes(file);
        stored[FRAME + FRAME / 2] ^= 1;
        Files.write(file, stored);

        try (BundleReader reader = new BundleReader(repository, KEY, bundle)) {
            assertThatThrownBy(() -> reader.read(FRAME, 1)).isInstanceOf(BackupException.class);
            assertThat(reader.read(2 * FRAME + Item.HEADER_BYTES, FRAME))
                    .isEqualTo(Arrays.copyOfRange(content, 2 * FRAME, 3 * FRAME));
            assertThat(reader.item(0)).isEqualTo(new Item(ID, content.length));
        }
    }

    @Test
    void aReadErrorIsDamageOfItsFile() throws IOException {
        Bundle bundle = write(random(10));
        Path file = directory.resolve(bundle.files().getFirst());
        // A directory can be opened, but not read.
        Files.delete(file);
        Files.createDirectory(file);

        assertThatThrownBy(() -> read(bundle, KEY))
                .isInstanceOf(BackupException.class)
                .hasMessageStartingWith(bundle.files().getFirst());
    }

    @Test
    void derivesThePublicKeyAsRfc7748Does() {
        String encoded =
                "302e020100300506032b656e04220420" + "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a";
        String pem = "-----BEGIN PRIVATE KEY-----\r\n"
                + Base64.getEncoder().encodeToString(HexFormat.of().parseHex(encoded))
                + "\r\n-----END PRIVATE KEY-----";

        BackupKey onlyPublic = BackupKey.parse(BackupKey.parse(pem).publicPem());

        assertThat(onlyPublic.hasPrivateHalf()).isFalse();
        assertThat(HexFormat.of().formatHex(onlyPublic.publicKey().getEncoded()))
                .endsWith("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://bucket/prefix",
                "https://host",
                "https://user:secret@host/bucket",
                "relative",
                "https://host/b?x"
            })
    void rejectsAnAddressThatNamesNoDirectoryOrBucket(String address) {
        assertThatThrownBy(() -> new Location(address, null, null, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("secret");
    }

    @Test
    void neverCreatesTheDestinationItself() throws IOException {
        Repository absent = new Location(directory.resolve("unmounted").toString(), null, null, null).open();

        assertThatThrownBy(() -> absent.claim("store", KEY)).isInstanceOf(NoSuchFileException.class);
        assertThat(directory).isEmptyDirectory();
    }

    private Bundle write(byte[] content) throws IOException {
        BundleWriter writer = new BundleWriter(repository, BackupKey.parse(KEY.publicPem()), _ -> {});
        Name name = Name.random(1);
        writer.begin(name);
        writer.writeItem(ID, content);
        return new Bundle(name, Bundle.Kind.BLOBS, writer.finish(), name);
    }

    private byte[] read(Bundle bundle, BackupKey key) throws IOException {
        try (BundleReader reader = new BundleReader(repository, key, bundle)) {
            return reader.read(Item.HEADER_BYTES, (int) reader.item(0).length());
        }
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(Seed.VALUE).nextBytes(bytes);
        return bytes;
    }
}
