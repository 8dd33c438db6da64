package holdfast.checks.cluster;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks that migrations are encrypted, unless they have a network of their own. */
@CheckInfo(
        id = "cluster.migration-encryption",
        since = 2,
        title = "Migrations are encrypted or use a dedicated network",
        problem = "Migrations send guests' memory and disks unencrypted",
        severity = Severity.HIGH,
        tags = {"encryption"},
        references = {"Proxmox VE Administration Guide, Cluster Manager, Guest Migration", "datacenter.cfg(5) migration"
        })
public final class MigrationEncryption implements Check.OfCluster<MigrationEncryption.Facts> {

    /**
     * What one member reports.
     *
     * @param options the parts of the {@code migration} property, including what {@code migration_unsecure} implies
     * @param addresses the members' main addresses, on which they are administered
     */
    record Facts(List<String> options, List<Cidr> addresses) {}

    private static final String FILE = "/etc/pve/datacenter.cfg";
    private static final String NAME = "cluster.migration";
    private static final String PART = "(?:(?:type=)?(?:in)?secure|network=[0-9A-Fa-f:.]+/\\d{1,3})";

    private static final Probe<Facts> PROBE = Probe.both(
            ExpectedLines.of(
                    Probe.command(
                            NAME,
                            Perl.command(ClusterFiles.COMMON + SourceReader.code(SourceReader.DATACENTER) + """
                                    mounted();
                                    section("settings", datacenter_lines(needed("/etc/pve/datacenter.cfg"), qr/^migration/));
                                    """),
                            Duration.ofSeconds(4),
                            output -> options(Sections.parse(output.stdout())
                                    .text("settings")
                                    .orThrow())),
                    NAME,
                    Map.of("settings", "migration:\\s*%s(?:,%s)?|migration_unsecure:\\s*[01]".formatted(PART, PART))),
            Membership.PROBE,
            (options, membership) -> new Facts(
                    options,
                    membership.members().orThrow().nodes().values().stream()
                            .flatMap(node -> node.ip().flatMap(Cidr::parse).stream())
                            .toList()));

    /** {@code migration_unsecure} counts only without a type (pve-cluster, PVE/DataCenterConfig.pm). */
    private static List<String> options(String lines) {
        Map<String, String> settings = new HashMap<>();
        lines.lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0], parts[1].strip()));
        List<String> options = new ArrayList<>(List.of(
                settings.getOrDefault("migration", "").replace("type=", "").split(",")));
        if (!options.contains("secure") && "1".equals(settings.get("migration_unsecure"))) {
            options.add("insecure");
        }
        return options;
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        Collection<Facts> read = Member.known(members).values();
        return read.stream()
                .filter(facts -> facts.options().contains("insecure"))
                .map(MigrationEncryption::insecure)
                .reduce((one, other) -> one instanceof Verdict.Fail || other instanceof Verdict.Pass ? one : other)
                .orElseGet(() -> read.isEmpty()
                        ? Member.unread(members).orElseThrow()
                        : Verdict.pass("migrations are encrypted")
                                .evidence("migration type secure, or not set", "/etc/pve/datacenter.cfg"));
    }

    private static Verdict insecure(Facts facts) {
        Optional<Cidr> network = facts.options().stream()
                .filter(option -> option.startsWith("network="))
                .findFirst()
                .flatMap(option -> Cidr.enclosing(option.substring("network=".length())));
        if (network.isPresent() && facts.addresses().isEmpty()) {
            return Verdict.unknown("migrations are unencrypted, and the members' addresses could not be read");
        }
        if (network.isPresent() && facts.addresses().stream().noneMatch(network.get()::covers)) {
            return Verdict.pass("migrations are unencrypted, but use the dedicated network %s", network.get())
                    .evidence("migration type insecure, network " + network.get(), "/etc/pve/datacenter.cfg");
        }
        return Verdict.fail(
                        "migrations are unencrypted and use the members' main network%s",
                        network.map(cidr -> " " + cidr).orElse(""))
                .comparedOn("insecure")
                .expected("type=secure, or a dedicated migration network")
                .actual("type=insecure")
                .remedy(Remedy.steps(new Change.EditFile(FILE, new Secure(), /* live= */ true))
                        .given(tunnels(facts))
                        .noting("Encrypted migrations go through an SSH tunnel, which is slower on fast networks."));
    }

    /** An unencrypted migration of a VM needs no forwarding, so it may have been disabled unnoticed. */
    private static Change.Precondition tunnels(Facts facts) {
        return Change.Precondition.unused(
                """
                for address in %s; do
                    settings=$(sshd -T -C "user=root,host=$address,addr=$address") || exit
                    if printf '%%s\\n' "$settings" | grep -Eiqx 'disableforwarding yes|allow(tcp|streamlocal)forwarding (no|remote)'; then echo "$address"; fi
                done""".formatted(facts.addresses().stream()
                        .map(Cidr::shortest)
                        .map(Shell::quote)
                        .sorted()
                        .collect(Collectors.joining(" "))),
                "encrypted migrations need SSH forwarding, which sshd denies to these members",
                "on every member, allow AllowTcpForwarding and AllowStreamLocalForwarding for root from the other members");
    }

    /** Changes only the type, and keeps the network. */
    record Secure() implements Edit {
        @Override
        public String apply(Optional<String> current) {
            return current.orElse("")
                    .replaceAll("(?m)^(migration:.*)\\binsecure\\b", "$1secure")
                    .replaceAll("(?m)^(migration_unsecure:[ \\t]*)1", "$10");
        }

        @Override
        public String purpose() {
            return "set the migration type to secure";
        }
    }
}
