package flare.admin.doctor;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Checks that hard disks and SSDs are in separate classes, and that a declared class is usable. Silent otherwise. */
public final class DiskClassCheck {

    private static final String NAME = "classes";

    private DiskClassCheck() {}

    public static Check create(
            Supplier<List<ListedDisksCheck.Disk>> disks, Function<Path, DiskClass> declared, Executor blocking) {
        return Check.of(
                NAME,
                () -> CompletableFuture.supplyAsync(
                        () -> findings(disks.get(), declared, Path.of("/sys/block")), blocking));
    }

    /** Warns if the declared class refuses writes because it has too few disks. */
    public static Check ofSize(Metadata metadata) {
        return Check.of(
                NAME,
                () -> metadata.read(new Query.GetCluster())
                        .thenCompose(cluster -> cluster.flatMap(
                                        state -> state.settings().declared())
                                .map(declared -> checkSize(metadata, declared.kind()))
                                .orElseGet(() -> CompletableFuture.completedStage(List.of()))));
    }

    private static CompletionStage<List<Finding>> checkSize(Metadata metadata, DiskClass kind) {
        return metadata.read(new Query.RequireClass(kind)).handle((_, failure) -> {
            if (failure == null) {
                return List.of();
            }
            if (FlareException.unwrap(failure) instanceof FlareException refusal
                    && refusal.fault() == Fault.INVALID_REQUEST) {
                return List.of(Finding.warn(
                        NAME,
                        kind.label(),
                        String.valueOf(refusal.getMessage()),
                        "Add disks to the class. Until then, uploads that select it fail"));
            }
            throw new CompletionException(failure);
        });
    }

    static List<Finding> findings(List<ListedDisksCheck.Disk> disks, Function<Path, DiskClass> declared, Path devices) {
        Map<DiskClass, List<Path>> byKind = new EnumMap<>(DiskClass.class);
        disks.forEach(disk -> kindOf(disk.volume(), devices)
                .ifPresent(kind ->
                        byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(disk.path())));
        List<Path> hard = byKind.getOrDefault(DiskClass.HDD, List.of());
        List<Path> solid = byKind.getOrDefault(DiskClass.SSD, List.of());
        if (hard.isEmpty() || solid.isEmpty()) {
            return List.of();
        }
        boolean isSeparated = Collections.disjoint(
                hard.stream().map(declared).toList(),
                solid.stream().map(declared).toList());
        return List.of(
                isSeparated
                        ? Finding.ok(NAME, "this server", "the hard disks and the SSDs are in separate classes")
                        : Finding.warn(
                                NAME,
                                "this server",
                                "one class mixes the SSDs " + solid + " with the hard disks " + hard
                                        + ", which slow them down",
                                "Declare one kind in flare.hdd-disks or flare.ssd-disks. Disks that are in use must be drained and added again (docs/disk-classes.md)"));
    }

    private static Optional<DiskClass> kindOf(String volume, Path devices) {
        String[] parts = volume.split("/", 3);
        try {
            return parts.length < 3
                    ? Optional.empty()
                    : Optional.of(
                            Files.readString(devices.resolve(parts[2] + "/queue/rotational"))
                                            .strip()
                                            .equals("1")
                                    ? DiskClass.HDD
                                    : DiskClass.SSD);
        } catch (IOException notInSysfs) {
            return Optional.empty();
        }
    }
}
