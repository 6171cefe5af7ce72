package flare.background.worker;

/** The base of the wrappers that decide when another worker may take a step. */
public abstract class ForwardingWorker implements Worker {

    protected final Worker worker;

    protected ForwardingWorker(Worker worker) {
        this.worker = worker;
    }

    @Override
    public String name() {
        return worker.name();
    }

    @Override
    public void start(Runnable wake) {
        worker.start(wake);
    }

    @Override
    public void stop() {
        worker.stop();
    }

    @Override
    public Stats stats() {
        return worker.stats();
    }
}
