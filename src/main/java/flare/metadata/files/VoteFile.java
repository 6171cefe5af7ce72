package flare.metadata.files;

import flare.metadata.files.MetaDirectory.Identity;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers from an incomplete or outdated vote file. Ratis renames a new vote file into place even if it could not
 * write it, so one write error during an election can leave the file empty on every voter.
 *
 * <p>A peer may forget its votes if it continues in a term above all terms in which it has voted. To know such a term,
 * the peer never votes more than {@link #TERM_MARGIN} terms beyond a base term, which it stores in a separate file.
 */
public final class VoteFile {

    public static final String NAME = "raft-meta";

    /**
     * Older versions store no base term, so the last term of the log counts too. The margin is therefore far larger
     * than any run of elections without a log entry. It must never be lowered.
     */
    static final long TERM_MARGIN = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
    private static final String BASE_NAME = "base-term";
    private static final Pattern BASE = Pattern.compile("flare-base-term 1\nterm (\\d{1,18})\n.*\n");

    private final Path file;
    private final Path baseFile;
    private long baseTerm;

    private VoteFile(Path root, Identity identity) throws IOException {
        this.file = MetaDirectory.current(root, identity).resolve(NAME);
        this.baseFile = root.resolve(BASE_NAME);
        this.baseTerm = readBase(baseFile);
    }

    /** Repairs a file that is incomplete or older than the log, but not a missing one. Call it before Ratis starts. */
    public static VoteFile open(MetaDirectory directory, Identity identity) throws IOException {
        VoteFile votes = new VoteFile(directory.root(), identity);
        if (!Files.notExists(votes.file)) {
            long logTerm = LogReader.lastTerm(directory.current(identity));
            if (votes.readTerm().orElse(-1) < logTerm) {
                votes.repair(logTerm);
            }
        }
        return votes;
    }

    /** Throws if the base term in a peer's directory is damaged, which keeps the peer from starting. */
    public static void checkBaseTerm(Path root) throws IOException {
        readBase(root.resolve(BASE_NAME));
    }

    /** Throws unless Ratis has loaded the file. After a failed lookup, Ratis starts in term 0 and could vote twice. */
    public void requireLoaded(long loadedTerm) throws IOException {
        if (!readTerm().equals(OptionalLong.of(loadedTerm))) {
            throw new IOException("Cannot read " + file + ". Check the disk, and start again.");
        }
    }

    /** Throws unless the file keeps this peer from casting another vote in the term. */
    public void requireVote(long term) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        long stored = parseTerm(text).orElse(-1);
        if (stored < term || (stored == term && text.lines().anyMatch("votedFor="::equals))) {
            throw new IOException("Cannot store the Raft vote of term " + term + " in " + file
                    + ": a slow write has replaced it. Check the disk, and start again.");
        }
    }

    /** Must succeed before this peer grants a vote in the term, or acts as its leader. Rarely needs to write. */
    public synchronized void permit(long term) throws IOException {
        if (term > baseTerm + TERM_MARGIN) {
            DurableFiles.replace(baseFile, renderBase(term).getBytes(StandardCharsets.US_ASCII));
            baseTerm = term;
        }
    }

    /** Makes the last vote and term durable. Ratis syncs the file, but not the directory in which it renames the file. */
    public void sync() throws IOException {
        // Ratis interrupts its threads when the role changes, which would close an ordinary file channel.
        try (AsynchronousFileChannel directory = AsynchronousFileChannel.open(file.resolveSibling("."))) {
            directory.force(true);
        }
    }

    /** Writes a vote file with a term and no vote. */
    public static void write(Path file, long term) throws IOException {
        DurableFiles.replace(file, ("term=" + term + "\nvotedFor=\n").getBytes(StandardCharsets.US_ASCII));
    }

    private void repair(long logTerm) throws IOException {
        long term = Math.max(baseTerm, logTerm) + TERM_MARGIN + 1;
        permit(term);
        write(file, term);
        LOG.warn("{} was incomplete or outdated after a failed or slow write. Continuing in Raft term {}.", file, term);
    }

    private OptionalLong readTerm() throws IOException {
        return parseTerm(Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    /** Returns empty if the text is incomplete. A truncated line may still parse, but with a wrong term or candidate. */
    private static OptionalLong parseTerm(String text) throws IOException {
        Properties fields = new Properties();
        try {
            fields.load(new StringReader(text));
        } catch (IllegalArgumentException invalidEscape) {
            return OptionalLong.empty();
        }
        String term = fields.getProperty("term", "");
        return text.endsWith("\n") && term.matches("\\d{1,18}") && fields.containsKey("votedFor")
                ? OptionalLong.of(Long.parseLong(term))
                : OptionalLong.empty();
    }

    private static long readBase(Path file) throws IOException {
        if (Files.notExists(file)) {
            return 0;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        Matcher fields = BASE.matcher(text);
        if (!fields.matches() || !renderBase(Long.parseLong(fields.group(1))).equals(text)) {
            throw new IOException(
                    file
                            + " is damaged or was written by a newer version. If this peer is the only voter, delete the file. Otherwise replace the peer.");
        }
        return Long.parseLong(fields.group(1));
    }

    private static String renderBase(long term) {
        String body = "flare-base-term 1\nterm " + term + "\n";
        return ChecksumLine.appendTo(body);
    }
}
