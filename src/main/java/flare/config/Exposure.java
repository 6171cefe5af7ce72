package flare.config;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Validates combinations of settings, such as whether a port may be exposed and whether a cluster secret is needed. */
final class Exposure {

    private Exposure() {}

    static void check(NodeSettings node, S3Settings s3, RaftSettings raft) {
        if (!node.peers().isEmpty()) {
            requireSharedSecrets(node, s3);
        }
        if (node.isApi() && !s3.hasCredentials() && !isLoopback(node.bind())) {
            throw new InvalidSettingException("flare.bind = \"" + node.bind()
                    + "\" is not allowed: without credentials, anyone would have full access to the S3 "
                    + "endpoint. Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY, or bind to a loopback "
                    + "address such as 127.0.0.1. To replace MinIO, set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD.");
        }
        if (needsSecret(node, raft)
                && node.clusterSecret().isEmpty()
                && node.clusterSecretFile().isEmpty()) {
            throw new InvalidSettingException(
                    "flare.cluster-secret is not set: a cluster with more than one process requires it. Set"
                            + " it or flare.cluster-secret-file to the same secret in every process.");
        }
    }

    /** The access checks depend on {@code flare.bind}, so the admin port must not be more exposed than that address. */
    static void checkAdminBind(String bind, NodeSettings node, RaftSettings raft) {
        String problem = "flare.admin.bind = \"" + bind + "\" is not allowed";
        if (!isLoopback("flare.admin.bind", bind) && isLoopback(node.bind())) {
            throw new InvalidSettingException(
                    problem + " while the other ports accept only local connections. Set flare.bind too.");
        }
        if (!bind.equals(node.bind()) && !raft.peers().isEmpty()) {
            throw new InvalidSettingException(problem
                    + " in a cluster, because the other machines call the admin port. Restrict it with a firewall.");
        }
    }

    private static void requireSharedSecrets(NodeSettings node, S3Settings s3) {
        List<String> missing = new ArrayList<>();
        if (node.isApi() && !s3.hasCredentials() && !isLoopback(node.bind())) {
            missing.add("the root credentials in FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY");
        }
        if (node.clusterSecret().isEmpty() && node.clusterSecretFile().isEmpty()) {
            missing.add("a secret in FLARE_CLUSTER_SECRET or FLARE_CLUSTER_SECRET_FILE (create one with"
                    + " 'openssl rand -hex 32')");
        }
        if (!missing.isEmpty()) {
            throw new InvalidSettingException("A cluster with flare.peers needs " + String.join(", and ", missing)
                    + ". Use the same values on all machines.");
        }
    }

    /** Checks that the scheme of each data node URL matches the TLS setting. Otherwise the node is unreachable. */
    static void checkUrls(NodeSettings node, NodeTlsSettings tls) {
        for (URI url : node.dataNodes()) {
            if (!tls.scheme().equals(url.getScheme())) {
                throw new InvalidSettingException("flare.data-nodes = " + node.dataNodes() + " is not allowed "
                        + (tls.isOn() ? "with" : "without") + " flare.nodes-tls: expected " + tls.scheme()
                        + ":// URLs");
            }
        }
    }

    /**
     * Returns true if a cluster secret must be configured. A data-only process is exempt, because its directory may
     * contain a secret that was generated when it ran as a standalone server.
     */
    private static boolean needsSecret(NodeSettings node, RaftSettings raft) {
        return !node.isData()
                || !node.dataNodes().isEmpty()
                || raft.join()
                || raft.peers().size() > 1;
    }

    private static boolean isLoopback(String bind) {
        return isLoopback("flare.bind", bind);
    }

    private static boolean isLoopback(String key, String bind) {
        try {
            return InetAddress.getByName(bind).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new InvalidSettingException(
                    key + " = \"" + bind + "\" is not allowed: expected an address of this machine, such as 127.0.0.1");
        }
    }
}
