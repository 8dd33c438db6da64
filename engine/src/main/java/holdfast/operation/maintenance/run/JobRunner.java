package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Starts jobs on nodes, and waits for them. */
record JobRunner(Operations operations, NodeTracker tracker) {

    static final int LOCK_ATTEMPTS = 5;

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
        require(host, job, run(host, job));
    }

    /** Migrates a guest, and tries again if a replication has taken the guest's lock just before. */
    void migrate(String host, Job.Migrate job) throws StopException, InterruptedException, NodeException {
        for (int attempt = 1; ; attempt++) {
            awaitReplications(List.of(host), List.of(job.guest()));
            Operations.JobResult result = run(host, job);
            if (result.succeeded() || attempt == LOCK_ATTEMPTS || !Job.Migrate.lackedLock(result.output())) {
                require(host, job, result);
                return;
            }
            tracker.announce("repeat the migration of %s, which did not get its lock".formatted(job.guest()));
        }
    }

    /** Waits until none of these guests is being replicated on these members. A migration would wait only for 10 s. */
    void awaitReplications(List<String> hosts, List<String> guests) throws StopException, InterruptedException {
        tracker.await(replicationsEnded(hosts, guests));
    }

    /** With many jobs, there may be no moment without one, so the condition requires only that each guest was free once. */
    NodeTracker.Condition replicationsEnded(List<String> hosts, List<String> guests) {
        List<String> pending = new ArrayList<>(guests);
        return () -> {
            Set<Long> locked = new HashSet<>();
            for (String host : pending.isEmpty() ? List.<String>of() : hosts) {
                locked.addAll(operations.migrationLocks(host));
            }
            pending.removeIf(guest -> !locked.contains(Job.id(guest)));
            return pending.stream()
                    .map("a replication or another operation has the migration lock of %s; see pvesr status"::formatted)
                    .toList();
        };
    }

    private static void require(String host, Job job, Operations.JobResult result) throws StopException {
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
