package flare.metadata.codec;

import flare.config.ObjectSettings;
import flare.metadata.Command;
import flare.model.ChunkId;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stateless validation of values that several commands share. It runs before a command is proposed, to keep invalid
 * commands out of the log, and again when the command is applied, because log entries are not trusted.
 */
public final class CommandCheck {

    static final int MAX_ATTRIBUTE_BYTES = 64 * 1024;
    static final int MAX_ETAG_LENGTH = 128;
    static final int MAX_CONDITION_ETAGS = 1000;
    static final int MAX_COPIES = 64;
    public static final int MAX_NAME_LENGTH = 256;
    /** Large enough for an ACL with 100 grants that identify users by canonical id. */
    static final int MAX_ACL_LENGTH = 8 * 1024;

    public static final int MAX_ROWS = 10_000;
    /** Large enough for a bucket id and any object key in hexadecimal. */
    public static final int MAX_POSITION_LENGTH = 4 * 1024;

    public static final int MAX_NUMBERS = 32;

    private CommandCheck() {}

    static void rows(String items, int number) {
        require(number <= MAX_ROWS, "number of " + items, number);
    }

    static void limit(int limit) {
        require(limit >= 1 && limit <= MAX_ROWS, "limit", limit);
    }

    /** Validates a worker name, or the name of a field in a worker's saved cursor. */
    public static void worker(String name) {
        boolean plain = !name.isEmpty()
                && name.length() <= MAX_NAME_LENGTH
                && name.chars().allMatch(c -> c == '-' || (c >= 'a' && c <= 'z'));
        require(plain, "worker name", name);
    }

    static void etag(String etag) {
        require(etag.length() <= MAX_ETAG_LENGTH, "ETag length", etag.length());
    }

    static void attributes(ObjectAttributes attributes) {
        int attributeBytes = bytes(attributes);
        require(attributeBytes <= MAX_ATTRIBUTE_BYTES, "metadata size", attributeBytes);
    }

    static void extras(ObjectExtras extras) {
        tag(
                extras.tags().size() <= ObjectExtras.MAX_TAGS,
                "number of tags",
                extras.tags().size());
        extras.tags().forEach((name, value) -> {
            int keyLength = name.codePointCount(0, name.length());
            int valueLength = value.codePointCount(0, value.length());
            tag(keyLength >= 1 && keyLength <= ObjectExtras.MAX_TAG_KEY, "tag key length", keyLength);
            tag(valueLength <= ObjectExtras.MAX_TAG_VALUE, "tag value length", valueLength);
        });
        int ownerLength = extras.owner().map(String::length).orElse(0);
        require(ownerLength <= MAX_NAME_LENGTH, "owner length", ownerLength);
        int aclLength = extras.acl().map(String::length).orElse(0);
        require(aclLength <= MAX_ACL_LENGTH, "ACL length", aclLength);
    }

    private static void tag(boolean condition, String field, Object value) {
        if (!condition) {
            throw new FlareException(Fault.INVALID_TAG, "Invalid " + field + ": " + value);
        }
    }

    static void content(Command.NewContent content, long size) {
        if (content instanceof Command.NewContent.Encrypted encrypted) {
            require(size > 0, "size of encrypted content", size);
            content(encrypted.stored(), CiphertextSize.of(size), CiphertextSize.of(ObjectSettings.MAX_INLINE.bytes()));
        } else {
            content(content, size, ObjectSettings.MAX_INLINE.bytes());
        }
    }

    /** Checks that the content matches the command's encryption flag. Empty content may be left unencrypted. */
    static void encrypted(boolean declared, Command.NewContent content, long size) {
        boolean actual = content instanceof Command.NewContent.Encrypted;
        require(
                declared == actual || (declared && size == 0),
                "encryption flag for " + (actual ? "encrypted" : "unencrypted") + " content",
                declared);
    }

    /** Checks a blob that replaces stored data. Unlike an upload, it must have all of its copies or shards (E7). */
    static void successor(Command.NewContent.Blob blob, boolean mayBeLost) {
        long size = blob(blob);
        if (mayBeLost
                && size > 0
                && !blob.isCoded()
                && blob.chunks().stream().allMatch(chunk -> chunk.nodes().isEmpty())) {
            return;
        }
        content(blob, size);
        for (ChunkRecord chunk : blob.chunks()) {
            require(
                    chunk.nodes().size() >= blob.wantedCopies(),
                    "number of copies of the recoded chunk " + chunk.id(),
                    chunk.nodes().size());
        }
    }

    private static void content(Command.NewContent content, long size, long maxInline) {
        if (content instanceof Command.NewContent.Inline inline) {
            require(inline.bytes().length <= maxInline, "inline content size", inline.bytes().length);
            require(inline.bytes().length == size, "size for " + inline.bytes().length + " inline bytes", size);
        } else if (content instanceof Command.NewContent.Blob blob) {
            long sum = blob(blob);
            require(!blob.chunks().isEmpty(), "number of chunks", 0);
            require(sum == size, "size for chunks that total " + sum + " bytes", size);
            if (blob.isCoded()) {
                stripes(blob);
            } else {
                blob.chunks().forEach(CommandCheck::requireCopies);
            }
        }
    }

    private static void stripes(Command.NewContent.Blob blob) {
        require(blob.wantedCopies() == 1, "number of copies of an erasure coded blob", blob.wantedCopies());
        List<Optional<Coding>> schemes = blob.chunks().stream()
                .map(chunk -> chunk.shard().map(Shard::coding))
                .distinct()
                .toList();
        require(schemes.size() == 1, "number of coding schemes in blob " + blob.id(), schemes.size());
        // Readers compute a shard's offset from its ordinal, so only the last data shard may be shorter than the first.
        List<ChunkRecord> data =
                blob.chunks().stream().filter(chunk -> !chunk.isParity()).toList();
        for (int i = 1; i < data.size(); i++) {
            long length = data.get(i).length();
            long full = data.get(0).length();
            require(
                    i == data.size() - 1 ? length <= full : length == full,
                    "length of shard " + data.get(i).id(),
                    length);
        }
        try {
            Stripe.allOf(blob.chunks()).forEach(CommandCheck::stripe);
        } catch (IllegalArgumentException e) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Invalid stripes in blob " + blob.id() + ": " + e.getMessage());
        }
    }

    /** Checks that a new stripe has enough shards (invariant E2), each on a node of its own (invariant E3). */
    private static void stripe(Stripe stripe) {
        List<List<NodeId>> locations = stripe.shards().stream()
                .map(ChunkRecord::nodes)
                .filter(nodes -> !nodes.isEmpty())
                .toList();
        require(
                locations.stream().allMatch(nodes -> nodes.size() == 1)
                        && stripe.nodes().size() == locations.size(),
                "nodes of stripe " + stripe.id() + ", which needs one separate node for each shard",
                locations);
        int required = stripe.dataShards() + stripe.coding().requiredSpares();
        require(
                locations.size() >= required,
                "number of stored shards of stripe " + stripe.id() + ", which needs " + required,
                locations.size());
    }

    private static void requireCopies(ChunkRecord chunk) {
        require(!chunk.nodes().isEmpty(), "number of copies of chunk " + chunk.id(), 0);
    }

    /** Checks a blob and returns the total length of its chunks, without parity. */
    private static long blob(Command.NewContent.Blob blob) {
        require(blob.wantedCopies() >= 1 && blob.wantedCopies() <= MAX_COPIES, "number of copies", blob.wantedCopies());
        long sum = 0;
        for (int i = 0; i < blob.chunks().size(); i++) {
            ChunkRecord chunk = blob.chunks().get(i);
            require(chunk.id().equals(new ChunkId(blob.id(), i)), "chunk " + i + " of blob " + blob.id(), chunk.id());
            long length = checkedLength(chunk);
            sum += chunk.isParity() ? 0 : length;
        }
        return sum;
    }

    /** Checks a chunk and returns its length. The length is limited, so a blob's total length cannot overflow. */
    static long checkedLength(ChunkRecord chunk) {
        require(chunk.length() <= ObjectSettings.MAX_CHUNK.bytes(), "length of chunk " + chunk.id(), chunk.length());
        require(
                chunk.nodes().size() <= MAX_COPIES
                        && new HashSet<>(chunk.nodes()).size() == chunk.nodes().size(),
                "nodes of chunk " + chunk.id(),
                chunk.nodes());
        return chunk.length();
    }

    static void condition(WriteCondition condition) {
        for (List<String> etags : List.of(condition.ifMatch(), condition.ifNoneMatch())) {
            require(etags.size() <= MAX_CONDITION_ETAGS, "number of ETags in a condition", etags.size());
        }
    }

    private static int bytes(ObjectAttributes attributes) {
        int sum = attributes.contentType().map(CommandCheck::bytes).orElse(0);
        for (Map<String, String> map : List.of(attributes.headers(), attributes.userMetadata())) {
            for (Map.Entry<String, String> entry : map.entrySet()) {
                sum = Math.addExact(sum, bytes(entry.getKey()) + bytes(entry.getValue()));
            }
        }
        return sum;
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    static void require(boolean condition, String field, Object value) {
        if (!condition) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Invalid " + field + ": " + value);
        }
    }
}
