package holdfast.operation.maintenance;

import holdfast.remote.node.NodeException;
import java.util.List;

/** Starts jobs on nodes, and waits for them. */
record JobRunner(Operations operations, NodeTracker tracker) {

    /** Waits for the jobs that an interrupted run has left running. */
    void awaitEarlier(List<String> members) throws StopException, InterruptedException {
        for (String member : members) {
            tracker.await(() -> operations.status(member).jobs().stream()
                    .map(job -> "the job %s is running on %s".formatted(job, member))
                    .toList());
        }
    }

    /** Runs a job that must succeed. */
    void finish(String host, Job job) throws StopException, InterruptedException, NodeException {
        Operations.JobResult result = run(host, job);
        if (!result.succeeded()) {
            throw new StopException("the job %s failed on %s\n%s".formatted(job.name(), host, result.output()));
        }
    }

    Operations.JobResult run(String host, Job job) throws StopException, InterruptedException, NodeException {
        operations.start(host, job);
        String running = "the job %s is running".formatted(job.name());
        tracker.awaitShutdown(job.shutdownLimit(), () -> {
            try {
                return operations.result(host, job).isPresent() ? List.of() : List.of(running);
            } catch (NodeException e) {
                // An upgrade restarts sshd and the cluster file system, so only a timeout shows the error.
                throw new NodeException(e, e.phase(), "%s\n%s", running, e.why());
            }
        });
        return tracker.retry(() -> operations.result(host, job))
                .orElseThrow(() ->
                        new StopException("the job %s was started again by another program".formatted(job.name())));
    }
}
