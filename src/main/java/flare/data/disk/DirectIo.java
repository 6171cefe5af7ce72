package flare.data.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the files of one file system for writes that go past the page cache (O_DIRECT), if it has such. */
final class DirectIo {

    private static final Logger LOG = LoggerFactory.getLogger(DirectIo.class);
    private static final Optional<OpenOption> DIRECT = direct();

    private volatile Known known = Known.NOTHING;

    /** Some file systems let such a file be opened, and refuse its writes. */
    private enum Known {
        NOTHING,
        IT_WORKS,
        IT_FAILS
    }

    /** By name: the compiler warns of it, and a runtime may be without it. */
    private static Optional<OpenOption> direct() {
        try {
            return Arrays.stream(Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .asSubclass(OpenOption.class)
                            .getEnumConstants())
                    .filter(option -> option.toString().equals("DIRECT"))
                    .map(OpenOption.class::cast)
                    .findFirst();
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Empty where it can't be had, which says nothing of the disk: the file is then written as any other. */
    Optional<FileChannel> open(Path file) {
        if (DIRECT.isEmpty() || known == Known.IT_FAILS) {
            return Optional.empty();
        }
        try {
            if (!isProven() && Disk.BLOCK_BYTES % Files.getFileStore(file).getBlockSize() != 0) {
                throw new IOException("its blocks are not of " + Disk.BLOCK_BYTES + " bytes");
            }
            return Optional.of(
                    FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS, DIRECT.get()));
        } catch (IOException | UnsupportedOperationException e) {
            refused(e);
            return Optional.empty();
        }
    }

    /** Whether a write has gone this way: one that fails then says something of the disk. */
    boolean isProven() {
        return known == Known.IT_WORKS;
    }

    void worked() {
        known = Known.IT_WORKS;
    }

    void refused(Exception why) {
        if (known == Known.NOTHING) {
            known = Known.IT_FAILS;
            LOG.info(
                    "large chunks go through the page cache, since a file system takes no direct writes: {}",
                    why.getMessage());
        }
    }
}
