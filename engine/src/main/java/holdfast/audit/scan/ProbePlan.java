package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.model.accounts.LoginExpiry;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.proxmox.Quorum;
import holdfast.model.record.NodeRecord;
import holdfast.model.record.NodeWork;
import holdfast.model.service.LoadFault;
import holdfast.model.service.NextLoad;
import holdfast.model.service.ServiceProbe;
import holdfast.remote.node.HostKey;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The probes that the selected checks need from the nodes of one policy. */
final class ProbePlan {

    /** The probes that every report needs, regardless of the selected checks. */
    private static final List<Probe<?>> ALWAYS =
            List.of(NodeWork.PROBE, NodeFacts.PROBE, Machine.PROBE, Membership.PROBE, Quorum.PROBE, Certificates.PROBE);

    private final Map<Check<?>, Probe<?>> probes = new HashMap<>();
    private final Map<Check<?>, List<String>> names = new HashMap<>();
    private final List<ProbeCommand> commands = new ArrayList<>();
    private final List<ProbeCommand> all;
    private final List<Probe.Logins<?>> logins;
    private final List<Probe.Local<?>> locals;
    private final List<CheckGroup> groups;
    private final Policy policy;
    private final Probe<List<LoginExpiry>> loginExpiry;
    private final Map<Service, Probe<Sections>> services = new EnumMap<>(Service.class);

    /**
     * Collects the probes of the checks.
     *
     * @param interner shared by the entire scan
     */
    ProbePlan(List<Check<?>> checks, Policy policy, Interner interner) {
        this(checks, policy, interner, /* isForFix= */ false);
    }

    /** A fix also needs the node's records of earlier runs. */
    ProbePlan(List<Check<?>> checks, Policy policy, Interner interner, boolean isForFix) {
        if (isForFix) {
            add(NodeRecord.PROBE);
        }
        this.policy = policy;
        this.loginExpiry = shared(LoginExpiry.probe(policy), interner);
        ALWAYS.forEach(probe -> add(shared(probe, interner)));
        for (Service service : Service.FOR_ACCESS) {
            Probe<Sections> probe = shared(ServiceProbe.of(service, policy), interner);
            services.put(service, probe);
            add(probe);
        }
        for (Check<?> check : checks) {
            Probe<?> probe = shared(check.probe(policy), interner);
            probes.put(check, probe);
            names.put(check, add(probe));
        }
        all = ProbeCommand.merge(commands);
        logins = probes.values().stream().flatMap(Probe::logins).toList();
        locals = probes.values().stream().flatMap(Probe::locals).toList();
        groups = CheckGroup.of(checks, this);
    }

    /** Parsed results are cached by probe identity, so equal probes from different checks must share one instance. */
    private static <T> Probe<T> shared(Probe<T> probe, Interner interner) {
        return interner.intern(probe instanceof Probe.Both<?, ?, T> both ? ofShared(both, interner) : probe);
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended here
    private static <A, B, T> Probe<T> ofShared(Probe.Both<A, B, T> both, Interner interner) {
        Probe<A> first = shared(both.first(), interner);
        Probe<B> second = shared(both.second(), interner);
        // Preserve the identity of constants, which are also read directly by other code.
        return first == both.first() && second == both.second() ? both : Probe.both(first, second, both.combine());
    }

    /** Adds a probe and returns the names of its commands, including those for the controller. */
    private List<String> add(Probe<?> probe) {
        List<ProbeCommand> own = probe.commands().toList();
        commands.addAll(own);
        return Stream.concat(own.stream(), probe.locals().map(Probe.Local::command))
                .map(ProbeCommand::name)
                .distinct()
                .sorted()
                .toList();
    }

    Policy policy() {
        return policy;
    }

    /** Returns what a reload would end on a node, as far as that could be read. The advice of any check depends on it. */
    List<LoadFault> loadFaults(Source source, Optional<HostKey> hostKey) {
        NextLoad.Clients clients = new NextLoad.Clients(policy, source.login(), hostKey.map(HostKey::fingerprint));
        List<LoadFault> faults = new ArrayList<>();
        services.forEach((service, probe) -> probe.read(source)
                .then(output -> NextLoad.of(service, output, clients))
                .ifKnown(load -> faults.addAll(load.faults())));
        return List.copyOf(faults);
    }

    /** It adds no command, so its result is known only if a selected check reads the accounts. */
    Probe<List<LoginExpiry>> loginExpiry() {
        return loginExpiry;
    }

    /** All commands to run, without duplicates. */
    List<ProbeCommand> commands() {
        return all;
    }

    /** All node checks, grouped by what they read. */
    List<CheckGroup> groups() {
        return groups;
    }

    /** The probes that need real logins. */
    List<Probe.Logins<?>> logins() {
        return logins;
    }

    /** The probes that run on the controller. */
    List<Probe.Local<?>> locals() {
        return locals;
    }

    @SuppressWarnings("unchecked") // each probe is keyed by the check that created it
    <F> Probe<F> probe(Check<F> check) {
        return (Probe<F>) Objects.requireNonNull(probes.get(check));
    }

    /** The names of the commands that a check's result is based on. */
    List<String> names(Check<?> check) {
        return Objects.requireNonNull(names.get(check));
    }
}
