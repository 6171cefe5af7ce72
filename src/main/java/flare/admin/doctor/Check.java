package flare.admin.doctor;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** A read-only diagnostic check. If the check itself fails, the doctor reports that as a finding. */
public interface Check {

    String name();

    CompletionStage<List<Finding>> run();

    /** Runs the check without measurements that put load on the disks, because scripts may poll the status. */
    default CompletionStage<List<Finding>> runQuickly() {
        return run();
    }
}
