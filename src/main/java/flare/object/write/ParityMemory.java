package flare.object.write;

import flare.model.Fault;
import flare.model.FlareException;
import flare.object.common.CodingMemory;
import flare.object.common.CodingQueue;
import flare.object.common.ObjectEnvironment;

/** The memory for the parity of all uploads, and the queue of the uploads that wait for it. */
record ParityMemory(CodingMemory budget, CodingQueue queue) {

    ParityMemory(CodingMemory budget, ObjectEnvironment environment) {
        this(
                budget,
                new CodingQueue(
                        budget.parity(),
                        environment.materializer().system(),
                        environment.nanos(),
                        message -> new FlareException(Fault.SLOW_DOWN, message).shownToClients()));
    }
}
