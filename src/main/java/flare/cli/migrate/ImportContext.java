package flare.cli.migrate;

import flare.sync.client.S3Client;
import java.time.Clock;

/** The servers, options and outputs of one run. */
record ImportContext(
        S3Client source,
        S3Client target,
        AdminTarget admin,
        ImportOptions options,
        ImportReport report,
        ImportProgress progress,
        Clock clock) {}
