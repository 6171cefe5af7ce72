package flare.admin.doctor;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A read-only diagnostic check. If the check itself fails, the doctor reports that as a finding. */
public interface Check {

    /** Creates a check that keeps no state between its runs. */
    static Check of(String name, Supplier<CompletionStage<List<Finding>>> findings) {
        record Stateless(String name, Supplier<CompletionStage<List<Finding>>> findings) implements Check {
            @Override
            public CompletionStage<List<Finding>> run() {
                return findings.get();
            }
        }
        return new Stateless(name, findings);
    }

    String name();

    CompletionStage<List<Finding>> run();

    /** Runs the check without measurements that put load on the disks, because scripts may poll the status. */
    default CompletionStage<List<Finding>> runQuickly() {
        return run();
    }
}
