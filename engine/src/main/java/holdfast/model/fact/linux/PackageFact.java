package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.AptLock;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A Debian package: whether it is installed, and its version. */
public final class PackageFact implements Fact<Rows> {

    private static final String INSTALLED = "installed";
    private static final String VERSION = "version";

    /** apt-get reads a final dash as a request to remove the package. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9*][a-z0-9+.*-]{0,100}(?<!-)");

    private static final Set<String> COMPLETE = Set.of(INSTALLED, "triggers-pending", "triggers-awaited");

    /** Needed for the cluster, the boot or the login, even if no installed package depends on them. */
    private static final Pattern NEEDED =
            Pattern.compile("(proxmox|pve|libpve|ceph|corosync|zfs|grub|shim|linux-image)(-.*)?"
                    + "|openssh-(server|client|sftp-server)|sudo|ifupdown2?|openvswitch-switch|systemd(-sysv|-boot)?|udev|dbus"
                    + "|apt|lvm2|mdadm|zfsutils-linux|open-iscsi|multipath-tools|qemu-server");

    private static final Pattern FIREWALL = Pattern.compile(
            "ufw|firewalld|ferm|shorewall6?|firehol|arno-iptables-firewall|(iptables|netfilter)-persistent");

    private static final String FUNCTIONS = ScriptFile.beside(PackageFact.class, "package.sh");

    /** An undo must not decide what to remove while the step that it reverts is still running. */
    private static final String AWAIT_APT = "await_apt() { %s || fail '%s'; }\n"
            .formatted(AptLock.take(200), "apt is still running; when it has finished, run the rollback or undo again");

    private static final String USERS = ScriptFile.beside(PackageFact.class, "package-users.sh");

    private static final FactSchema SCHEMA = new FactSchema(
            "package",
            "The name of a Debian package; * matches installed packages",
            new Attribute(INSTALLED, ValueType.BOOLEAN, "Whether it is installed"),
            List.of(new Attribute(VERSION, ValueType.VERSION, "The installed version")),
            List.of(),
            true);

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "package", Perl.command(PerlScript.beside(PackageFact.class, "package.pl")), Duration.ofSeconds(20));

    private record Installed(
            String name,
            String status,
            String selection,
            String version,
            String essentialMark,
            List<String> dependents) {

        static Installed of(List<String> row) {
            return RowFormat.of(Installed.class, row);
        }

        boolean held() {
            return selection.equals("hold");
        }

        boolean essential() {
            return !essentialMark.isEmpty();
        }

        Observation observation() {
            Observation found = Observation.of(name, Map.of(INSTALLED, "true", VERSION, version));
            if (COMPLETE.contains(status) && ValueType.VERSION.parse(version).isPresent()) {
                return found;
            }
            Reading<String> unknown = Reading.unknown("dpkg reports the state '%s' and version '%s'", status, version);
            return found.with(INSTALLED, unknown).with(VERSION, unknown);
        }
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "dpkg -l " + Shell.word(query.subject());
    }

    @Override
    public Optional<String> problem(Query query) {
        return NAME.matcher(query.subject()).matches()
                ? Optional.empty()
                : Optional.of("expected a package name in lowercase, without a version or architecture");
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(query.subject());
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(query.subject()).then(rows -> {
            if (rows.isEmpty()
                    && !query.subject().contains("*")
                    && query.attributes().contains(INSTALLED)) {
                return Reading.known(
                        List.of(Observation.of(query.subject(), Map.of(INSTALLED, "false", VERSION, Condition.UNSET))));
            }
            return Reading.known(
                    rows.stream().map(row -> Installed.of(row).observation()).toList());
        });
    }

    @Override
    public String describe(Observation found, Condition condition, String value) {
        return value.equals(Condition.UNSET)
                ? "%s is not installed, expected version %s".formatted(found.name(), condition.expected())
                : Fact.super.describe(found, condition, value);
    }

    @Override
    public String describeMissing(Query query) {
        return query.subject().contains("*")
                ? "no installed package matches " + query.subject()
                : query.subject() + " is not installed";
    }

    @Override
    public Optional<Remedy> fix(Rows state, Query query, List<Deviation> deviations) {
        if (!(state.of(query.subject()) instanceof Reading.Known<List<List<String>>>(var rows))) {
            return Optional.empty();
        }
        if (rows.isEmpty() && FIREWALL.matcher(query.subject()).matches()) {
            return Optional.of(Remedy.refused(
                    query.subject() + " manages the packet filter and could block cluster traffic",
                    "use the Proxmox VE firewall, or install the package manually"));
        }
        if (rows.isEmpty()) {
            return Optional.of(
                    query.subject().contains("*")
                            ? Remedy.refused(
                                    "a glob does not say which package to install", "name the package in the check")
                            : Remedy.steps(installation(query.subject()).toArray(Change[]::new)));
        }
        List<String> names = deviations.stream()
                .flatMap(one -> one.found().stream())
                .map(Observation::name)
                .toList();
        if (!deviations.stream().allMatch(PackageFact::needsRemoval)) {
            return Optional.of(Remedy.refused(
                    "holdfast does not upgrade or downgrade packages",
                    "upgrade the node: apt update && apt full-upgrade"));
        }
        return Optional.of(rows.stream()
                .map(Installed::of)
                .filter(one -> names.contains(one.name()))
                .flatMap(one -> refusal(one, names).stream())
                .findFirst()
                .orElseGet(() -> removal(names)));
    }

    private static Remedy removal(List<String> names) {
        String arguments = names.stream().map(Shell::quote).collect(Collectors.joining(" "));
        String shown = String.join(" ", names);
        return Remedy.steps(
                Change.Precondition.unused(
                        "set -- %s\n%s".formatted(arguments, USERS),
                        shown + " is in use",
                        "change what uses the package, or waive the check for this node"),
                new Change.Precondition(
                        FUNCTIONS + "removable " + arguments,
                        "the removal of %s would fail".formatted(shown),
                        "resolve the cause, or remove the package manually"),
                run("remove", names, "remove_packages", "reinstall", "undo_remove")
                        .declaring(names.stream()
                                .map(removed -> Effect.Kind.PACKAGE.of(removed).reversed())
                                .toList()));
    }

    private static boolean needsRemoval(Deviation deviation) {
        return deviation.attributes().contains(Deviation.EXISTS)
                || deviation.wanted(INSTALLED).equals(Optional.of("false"));
    }

    private static Optional<Remedy> refusal(Installed one, List<String> removed) {
        return neededBy(one, removed)
                .<Remedy>map(users -> Remedy.refused(
                        one.name() + " is needed by " + users, "keep the package, and waive the check for this node"))
                .or(() -> obstacle(one, removed)
                        .map(why -> Remedy.refused(
                                one.name() + " " + why,
                                "waive the check for this node, or remove the package manually")));
    }

    private static Optional<String> neededBy(Installed one, List<String> removed) {
        List<String> others = one.dependents().stream()
                .filter(name -> !removed.contains(name))
                .toList();
        if (one.essential() || NEEDED.matcher(one.name()).matches()) {
            return Optional.of("Proxmox VE, the boot or the login");
        }
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(others.stream().limit(5).collect(Collectors.joining(", "))
                        + (others.size() > 5 ? " and others" : ""));
    }

    private static Optional<String> obstacle(Installed one, List<String> removed) {
        if (one.held()) {
            return Optional.of("is on hold");
        }
        if (removed.indexOf(one.name()) != removed.lastIndexOf(one.name())) {
            return Optional.of("is installed for several architectures");
        }
        return NAME.matcher(one.name()).matches() && !one.name().contains("*")
                ? Optional.empty()
                : Optional.of("is not a valid package name");
    }

    /** Reads whether a package is installed. One of the selected checks must have queried it. */
    public static Reading<Boolean> isInstalled(String name, Source source) {
        return PROBE.reading(name)
                .read(source)
                .then(state -> state.of(name))
                .map(rows -> rows.stream()
                        .anyMatch(row -> COMPLETE.contains(Installed.of(row).status())));
    }

    /** Returns the changes that install a missing package. The undo removes it with the dependencies that it added. */
    public static List<Change> installation(String name) {
        return List.of(AptLock.USABLE, installable(name), install(name));
    }

    /** Returns only the command, for a package that an earlier step of the fix makes available. */
    public static Change.Run install(String name) {
        return run("install", List.of(name), "install_package", "remove", "undo_install")
                .declaring(Effect.Kind.PACKAGE.of(name));
    }

    /** Returns the query that refuses a fix if apt cannot install the package without changing others. */
    public static Change installable(String name) {
        return new Change.Precondition(
                FUNCTIONS + "only_additions " + Shell.quote(name),
                "apt cannot install " + name,
                "check the node's package sources, then update its package lists: apt-get update");
    }

    private static Change.Run run(String verb, List<String> names, String function, String undoVerb, String undo) {
        String arguments = names.stream().map(Shell::quote).collect(Collectors.joining(" "));
        String shown = String.join(" ", names);
        return new Change.Run(
                        AptLock.WAIT + FUNCTIONS + function + " " + arguments,
                        verb + " " + shown,
                        new UndoScript(
                                        undoVerb + " " + shown,
                                        AWAIT_APT + AptLock.RECOVERY + AptLock.KEEPING_DATA + FUNCTIONS + undo + " "
                                                + arguments)
                                .text(),
                        List.of(),
                        Duration.ofMinutes(5))
                .manual("apt-get %s %s".formatted(verb, shown));
    }
}
