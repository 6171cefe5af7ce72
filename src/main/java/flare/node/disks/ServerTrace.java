package flare.node.disks;

import flare.metadata.peer.PeerSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Metadata, a list of disks or a cluster secret in a directory that has no data node. The directory may be the {@code flare.data-dir}
 * of another server, a disk that was wiped incompletely, or the target of an import (invariant D1).
 *
 * @param name the entry in the directory
 * @param cluster empty if the entry does not record its cluster
 */
record ServerTrace(String name, Kind kind, Optional<UUID> cluster) {

    private static final Pattern META = Pattern.compile("meta([.-].*)?");
    private static final String SECRET = "cluster-secret";

    enum Kind {
        /** An imported peer that no server has started yet. */
        IMPORTED,
        /** A peer that a server has used, or a list of disks from a data directory. */
        USED,
        /** Files that may remain of a local peer or a disk after a wipe. */
        INCOMPLETE
    }

    /** Examines the named entries of a directory without changing them. */
    static List<ServerTrace> find(Path directory, List<String> names) throws IOException {
        List<ServerTrace> traces = new ArrayList<>();
        for (String name : names) {
            Path entry = directory.resolve(name);
            if (name.matches(DataDirRecords.NAME)) {
                traces.add(
                        new ServerTrace(name, Kind.USED, DiskRecord.read(entry).flatMap(DiskRecord::cluster)));
            } else if (META.matcher(name).matches() && Files.isDirectory(entry)) {
                PeerSummary.read(entry)
                        .ifPresent(peer -> traces.add(new ServerTrace(name, kindOf(peer, names), peer.cluster())));
            }
        }
        // A secret does not record its cluster, so any other trace decides who owns it.
        if (traces.isEmpty() && names.contains(SECRET)) {
            traces.add(new ServerTrace(SECRET, Kind.INCOMPLETE, Optional.empty()));
        }
        return List.copyOf(traces);
    }

    private static Kind kindOf(PeerSummary peer, List<String> names) {
        if (!peer.configured()) {
            return Kind.INCOMPLETE;
        }
        // A server without disks leaves no mark in an imported peer, but creates a secret next to it.
        return peer.imported() && !names.contains(SECRET) ? Kind.IMPORTED : Kind.USED;
    }

    /** Returns an entry that belongs to another server than the one with this record. */
    static Optional<ServerTrace> findForeign(List<ServerTrace> traces, DiskRecord record, Path path) {
        // If no disk has a data node, an import determines the cluster.
        Optional<UUID> own = record.cluster()
                .or(() -> traces.stream()
                        .filter(trace -> trace.kind == Kind.IMPORTED && trace.name.equals("meta"))
                        .flatMap(trace -> trace.cluster.stream())
                        .findFirst());
        boolean wasDisk = record.find(path).isPresent();
        return traces.stream()
                .filter(trace -> trace.cluster.isPresent()
                        ? !trace.cluster.equals(own)
                        : !(wasDisk && trace.kind == Kind.INCOMPLETE))
                .findFirst();
    }

    String describe() {
        if (name.equals(SECRET)) {
            return "the directory contains '" + SECRET + "', which may belong to another Flare server. List an empty"
                    + " directory instead, or move the file away. To use that secret, move it to flare.data-dir";
        }
        return "the directory contains '" + name + "', which belongs to another Flare server"
                + cluster.map(id -> " (cluster " + id + ")").orElse("")
                + ". Keep it, and list an empty directory instead. To convert that server, set flare.data-dir to this"
                + " directory, as described in docs/growing.md";
    }
}
