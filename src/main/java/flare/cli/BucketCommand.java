package flare.cli;

import flare.admin.json.BucketQuota;
import flare.admin.json.SpaceStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.MaxBytes;
import flare.cli.common.Text;
import flare.cli.history.ForkCommand;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "bucket",
        description = "List buckets and manage their settings and quotas.",
        subcommands = {BucketSettingCommands.Show.class, BucketSettingCommands.Set.class, ForkCommand.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare bucket list",
            "  flare bucket show photos",
            "  flare bucket fork photos photos-test              Share the data",
            "  flare bucket set photos versioning on",
            "  flare bucket set logs lifecycle 14d               Expire after 14 days",
            "  flare bucket set photos policy photos.json",
            "  flare bucket quota photos --max-bytes 50GiB",
            "  flare bucket quota photos --max-bytes 50GiB --max-objects 100000",
            "  flare bucket quota data --prefix 'teams/*/' --max-bytes 1TiB",
            "  flare bucket quota photos --none                  Remove the quota"
        })
final class BucketCommand extends CommandGroup {

    @Command(name = "list", description = "List buckets with their usage and quotas.")
    void list(
            @Mixin AdminConnection server,
            @Option(
                            names = "--after",
                            paramLabel = "BUCKET",
                            defaultValue = "",
                            description = "List only buckets after this name.")
                    String after) {
        server.get("/admin/space?limit=1000&after=" + Text.encoded(after), SpaceStatus.class, BucketCommand::print);
    }

    private static void print(SpaceStatus space, PrintWriter out) {
        boolean counted = space.totals().counted();
        Text.table(
                out,
                List.of("BUCKET", "OBJECTS", "ALL VERSIONS", "OBJECT QUOTA", "TOTAL SIZE", "SIZE QUOTA"),
                space.buckets(),
                bucket -> List.of(
                        bucket.name(),
                        Long.toString(bucket.objects()),
                        Long.toString(bucket.objects() + bucket.olderVersions()),
                        bucket.maxObjects() == null ? "-" : bucket.maxObjects().toString(),
                        counted ? Text.bytes(bucket.bytes() + bucket.olderBytes() + bucket.uploadBytes()) : "?",
                        bucket.maxBytes() == null ? "-" : Text.bytes(bucket.maxBytes())));
        if (space.next() != null) {
            out.println("More buckets follow. Continue with --after " + space.next());
        }
    }

    @Command(
            name = "quota",
            description = {
                "Set or remove a bucket's quota. A limit that you leave out stays.",
                "Writes that would exceed the quota are rejected; deletes are always allowed. Noncurrent "
                        + "versions, delete markers and parts of incomplete uploads count toward the quota."
            })
    void quota(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String bucket,
            @Option(
                            names = "--max-bytes",
                            paramLabel = "SIZE",
                            description = "Maximum total size, such as 500MB, 50GiB or a number of bytes, or none.")
                    @Nullable
                    String maxBytes,
            @Option(
                            names = "--max-objects",
                            paramLabel = "N",
                            description = "Maximum number of objects, including noncurrent versions, or none.")
                    @Nullable
                    String maxObjects,
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            description = "Limit a folder such as logs/, or each folder that matches teams/*/.")
                    @Nullable
                    String prefix,
            @Option(names = "--none", description = "Remove the quota.") boolean none) {
        if (none == (maxBytes != null || maxObjects != null)) {
            throw new ParameterException(
                    spec.commandLine(), "Specify --max-bytes, --max-objects or both, or --none to remove the quota.");
        }
        Object bytes =
                maxBytes == null || maxBytes.equals("none") ? maxBytes : MaxBytes.parse(maxBytes, spec.commandLine());
        if (maxObjects != null && !maxObjects.matches("[0-9]{1,18}|none")) {
            throw new ParameterException(
                    spec.commandLine(), "Invalid --max-objects " + maxObjects + ": expected a whole number or none");
        }
        if (prefix != null) {
            new PrefixCalls(server, bucket).setQuota(prefix, none ? "none" : bytes, none ? "none" : maxObjects);
            return;
        }
        AdminPath path = new AdminPath("/admin/buckets/quota").with("bucket", bucket);
        server.post(
                path.with("max-bytes", bytes).with("max-objects", maxObjects).text(),
                BucketQuota.class,
                (quota, out) -> out.println("Quota of bucket " + quota.bucket() + ": "
                        + (quota.maxBytes() == null ? "no size limit" : Text.bytes(quota.maxBytes()))
                        + (quota.maxObjects() == null
                                ? ""
                                : ", at most " + Text.count(quota.maxObjects(), "object")
                                        + " including noncurrent versions")));
    }
}
