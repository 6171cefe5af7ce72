package flare.cli.history;

import flare.admin.json.history.JobStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "fork",
        description = {
            "Create an independent copy of a bucket without copying its data.",
            "The fork has the current objects, or with history those of an earlier moment. It is private and unversioned."
        })
public final class ForkCommand implements Callable<Integer> {
    @Mixin
    private final BucketOptions source = new BucketOptions();

    @Parameters(index = "1", paramLabel = "NEW", description = "The name of the new bucket.")
    private String destination = "";

    @Mixin
    private final MomentOptions moment = new MomentOptions();

    @Mixin
    private final KeyOptions keys = new KeyOptions();

    @Mixin
    private final EncryptionOption encryption = new EncryptionOption();

    @Mixin
    private final JobWaiter waiter = new JobWaiter();

    @Override
    public Integer call() {
        return waiter.finish(
                source,
                keys,
                moment.addTo(keys.addTo(encryption.addTo(source.call("/fork"))))
                        .with("to", destination)
                        .fetch("POST", JobStatus.class));
    }
}
