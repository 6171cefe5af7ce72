package flare.node.process;

import java.util.Set;

public final class Hosts {

    private static final Set<String> ANY = Set.of("0.0.0.0", "::", "[::]");

    private Hosts() {}

    /** Returns the URL host for connecting to a port bound to {@code bind}. An IPv6 address gets brackets. */
    public static String reachable(String bind) {
        String host = isAny(bind) ? "127.0.0.1" : bind;
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    public static boolean isAny(String bind) {
        return ANY.contains(bind);
    }

    public static boolean isLoopback(String bind) {
        return bind.equals("localhost") || bind.startsWith("127.") || bind.equals("::1") || bind.equals("[::1]");
    }
}
