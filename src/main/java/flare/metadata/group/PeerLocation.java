package flare.metadata.group;

import flare.util.io.Volume;
import java.nio.file.Path;
import org.apache.ratis.protocol.Message;

/** The directory and the {@link Volume} of a peer, which the peer reports on request. Both are empty if unknown. */
public record PeerLocation(String directory, String volume) {

    static final PeerLocation UNKNOWN = new PeerLocation("", "");
    static final Message REQUEST = Message.valueOf("location");

    /** Accesses the disk, so a peer must call this once at startup and not for each request. */
    public static PeerLocation of(Path directory) {
        return new PeerLocation(directory.toString(), Volume.withDevice(directory));
    }

    public static boolean isRequest(Message request) {
        return request.getContent().equals(REQUEST.getContent());
    }

    /** The response includes the peer's id, so that the caller can detect a different peer at the same address. */
    public Message toResponse(String peer) {
        return Message.valueOf(String.join("\0", peer, volume, directory));
    }

    /** Returns {@link #UNKNOWN} if the response is not the location of this peer. */
    static PeerLocation fromResponse(Message response, String peer) {
        String[] fields = response.getContent().toStringUtf8().split("\0", -1);
        return fields.length >= 3 && fields[0].equals(peer) ? new PeerLocation(fields[2], fields[1]) : UNKNOWN;
    }
}
