package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.EarlierAuthorities;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.model.access.AccessList;
import holdfast.model.access.ClusterAccess;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The open connections of a {@code token} subcommand. */
record TokenContext(FleetContext fleet, int forks, LiveProgress progress, List<Assignment> nodes) {

    /** Work that runs while the connections are open, and returns the exit code. */
    interface Work {
        int run(TokenContext context) throws InterruptedException;
    }

    /** Opens the connections, runs the work, and turns failures into messages and exit codes. */
    static int run(TokenOptions options, Work work) throws InterruptedException {
        AccessOptions access = options.access;
        Terminal screen = options.environment.terminal();
        List<Host> hosts = access.hosts();
        Notices notices = new Notices(options.environment, access.screen.quiet);
        EarlierAuthorities earlier = new EarlierAuthorities(options.store, access.inventory.options.sources, notices);
        int code;
        try {
            code = access.ssh.on(
                    hosts,
                    notices,
                    (sessions, nodes, progress) -> work.run(new TokenContext(
                            new FleetContext(
                                    options.spec,
                                    screen,
                                    notices,
                                    access.inventory,
                                    access.ssh,
                                    options.store,
                                    hosts,
                                    sessions),
                            access.forks.reads(),
                            progress,
                            earlier.addTo(nodes))));
        } catch (ClusterUnavailableException e) {
            screen.err().line("holdfast: %s", String.valueOf(e.getMessage()));
            return ExitCode.INCOMPLETE;
        }
        return code;
    }

    Terminal screen() {
        return fleet.screen();
    }

    Notices notices() {
        return fleet.notices();
    }

    Sessions sessions() {
        return fleet.sessions();
    }

    /** Queries every selected node. */
    AccessPoll.Result query(List<Probe<?>> more) throws InterruptedException {
        AccessPoll.Result polled = new AccessPoll(sessions(), forks, progress, more).query(nodes);
        // Output or a prompt follows, which the progress line would overwrite.
        progress.close();
        polled.unplaced().forEach((node, why) -> notices().accept("%s could not be queried: %s".formatted(node, why)));
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            if (cluster.access() instanceof Reading.Unknown<ClusterAccess>) {
                continue;
            }
            cluster.unreachable()
                    .forEach((node, why) -> notices().accept("%s could not be queried: %s".formatted(node, why)));
        }
        return polled;
    }

    /**
     * Returns the single cluster to operate on.
     *
     * @throws UsageError if the inventory selects several clusters
     */
    AccessPoll.OfCluster singleCluster(AccessPoll.Result polled) {
        if (polled.clusters().size() > 1) {
            throw new UsageError("the inventory has %d clusters (%s); select one with -l; nothing was changed"
                    .formatted(
                            polled.clusters().size(),
                            polled.clusters().stream()
                                    .map(AccessPoll.OfCluster::name)
                                    .collect(Collectors.joining(", "))));
        }
        if (polled.clusters().isEmpty()) {
            throw new ClusterUnavailableException("no node responded: "
                    + polled.unplaced().entrySet().stream()
                            .map(entry -> entry.getKey() + ": " + entry.getValue())
                            .collect(Collectors.joining("; ")));
        }
        return polled.clusters().get(0);
    }

    /** Logs in to the members for an operation that changes nothing. */
    TokenOperator connect(AccessPoll.OfCluster cluster) throws TokenException, InterruptedException {
        return TokenOperator.open(sessions(), cluster.name(), cluster.assignments(), progress, entry -> {}, "");
    }

    /** Prints the failure and returns its exit code. */
    int failed(TokenException failure) {
        screen().err().line("holdfast: %s", failure.why());
        return failure.changed() ? ExitCode.UNCONFIRMED : ExitCode.CHANGE_FAILED;
    }

    /** The cluster's access files. */
    ClusterAccess known(AccessPoll.OfCluster cluster) {
        return switch (cluster.access()) {
            case Reading.Known<ClusterAccess>(var known) -> known;
            case Reading.Unknown<ClusterAccess>(var why) ->
                throw new ClusterUnavailableException(cluster.name() + ": " + why);
        };
    }

    /** Returns a cluster's access list. If it cannot be determined, a command goes on without it, after a notice. */
    Optional<AccessList> list(AccessPoll.OfCluster cluster, ClusterAccess access) {
        Reading<Optional<AccessList>> list = cluster.policy().accessList(access);
        if (list instanceof Reading.Unknown<Optional<AccessList>>(var why)) {
            notices().accept("%s: %s".formatted(cluster.name(), why));
        }
        return list.orElse(Optional.empty());
    }

    /** Returns the API usage that earlier scans stored for a cluster. Creates no database. */
    Reading<ApiUsageHistory> history(AccessPoll.OfCluster cluster) {
        StoreOptions store = fleet.store();
        if (store.none() || !(store.named() || store.address().exists())) {
            return Reading.known(ApiUsageHistory.NONE);
        }
        if (!store.address().exists()) {
            return Reading.unknown("%s does not exist", store.address().text());
        }
        Optional<CaIdentity> authority = cluster.access().toOptional().flatMap(ClusterAccess::authority);
        if (authority.isEmpty()) {
            return Reading.unknown("the cluster's CA certificate could not be read");
        }
        try (Store open = store.open()) {
            ClusterIdentity identity = open.hostAuthorities()
                    .read(Series.NONE)
                    .identify(new ClusterIdentity(authority.get(), cluster.name()));
            return Reading.known(open.uses().memory(identity.storageKeys()));
        } catch (StoreException e) {
            return Reading.unknown("%s", e.why());
        }
    }
}
