package flare.metadata;

import java.util.regex.Pattern;

/**
 * The ids of local peers, which a process with {@code flare.disks} starts on its disks. Such an id consists of the
 * process's name, a tilde and eight random hexadecimal digits, as in {@code api-1~3f9a02c7}. Any other id belongs to a
 * peer that is named in the settings, and is also the name of its process.
 */
public final class PeerIds {

    private static final int SUFFIX_LENGTH = 9;
    private static final Pattern LOCAL = Pattern.compile(".+~[0-9a-f]{8}");

    private PeerIds() {}

    public static String local(String process, int random) {
        return String.format("%s~%08x", process, random);
    }

    public static boolean isLocal(String peer) {
        return LOCAL.matcher(peer).matches();
    }

    /** Returns the name of the process that runs a peer. All peers of a process share one session under this name. */
    public static String processOf(String peer) {
        return isLocal(peer) ? peer.substring(0, peer.length() - SUFFIX_LENGTH) : peer;
    }
}
