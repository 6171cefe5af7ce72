package flare.cli.migrate;

import flare.testing.MinioGlob;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Imitates {@code inspect-data} of MinIO RELEASE.2025-01-20, for a drive that has one key with two versions. */
record MinioDrive(String key) {

    static final UUID OLDER = new UUID(0, 9);
    static final UUID NEWER = new UUID(0, 2);

    private static final int FRAGMENT_BYTES = 16 * 1024;

    byte[] inspect(String volume, String pattern) {
        String file = volume.equals(".minio.sys") ? "format.json" : key + "/xl.meta";
        Optional<String> match = MinioGlob.match(pattern, file);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            if (match.isPresent()) {
                zip.putNextEntry(new ZipEntry("host/drive/" + volume + "/" + match.get()));
                zip.write(metadata());
            }
            zip.finish();
            return encrypt(archive.toByteArray());
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Random inline data follows the version index, so that the archive has several fragments. */
    private static byte[] metadata() {
        byte[] file = new byte[2 * FRAGMENT_BYTES];
        new Random(1).nextBytes(file);
        ByteBuffer index = ByteBuffer.wrap(file).put(HexFormat.of().parseHex("584c322001000300c60000030d030302"));
        putVersion(index, NEWER, Instant.parse("2020-01-02T03:04:05.002Z"));
        putVersion(index, OLDER, Instant.parse("2020-01-02T03:04:05.001Z"));
        return file;
    }

    private static void putVersion(ByteBuffer index, UUID id, Instant time) {
        index.put(HexFormat.of().parseHex("c42697c410"))
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .put((byte) 0xd3)
                .putLong(time.toEpochMilli() * 1_000_000)
                .put(HexFormat.of().parseHex("c4047f8b073901060202c5000180"));
    }

    private static byte[] encrypt(byte[] plain) throws GeneralSecurityException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(1);
        body.writeBytes(new byte[32]);
        for (int start = 0; start < plain.length; start += FRAGMENT_BYTES) {
            int length = Math.min(FRAGMENT_BYTES, plain.length - start);
            Cipher cipher = cipher(1 + start / FRAGMENT_BYTES);
            cipher.updateAAD(new byte[] {(byte) (start + length == plain.length ? 0x80 : 0)});
            cipher.updateAAD(cipher(0).doFinal());
            body.writeBytes(cipher.doFinal(plain, start, length));
        }
        return body.toByteArray();
    }

    private static Cipher cipher(int counter) throws GeneralSecurityException {
        byte[] nonce = new byte[12];
        nonce[8] = (byte) counter;
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[32], "AES"), new GCMParameterSpec(128, nonce));
        return cipher;
    }
}
