package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * A class of disks.
 *
 * @param name ssd or hdd
 * @param takesUnassigned true for the default class, which stores the data that is assigned to no class
 * @param disks the number of active disks
 * @param survivesDisks a lower bound on the disks of the class that can fail without a loss of data; null while it stores none
 * @param survivesMachines the same for machines
 */
public record ClassStatus(
        String name,
        boolean takesUnassigned,
        int disks,
        SpaceTotals.Capacity room,
        @Nullable Integer survivesDisks,
        @Nullable Integer survivesMachines) {}
