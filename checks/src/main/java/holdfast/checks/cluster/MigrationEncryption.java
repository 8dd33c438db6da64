package holdfast.checks.cluster;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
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
     * @param replication the parts of the {@code replication} property, without which replication follows the former
     * @param addresses the members' main addresses, on which they are administered
     */
    record Facts(List<String> options, List<String> replication, List<Cidr> addresses) {}

    /** The traffic that one property configures. */
    private enum Traffic {
        MIGRATION("migration", "migrations", "insecure"),
        REPLICATION("replication", "replication jobs", "insecure-replication");

        final String property;
        final String subject;
        final String fault;

        Traffic(String property, String subject, String fault) {
            this.property = property;
            this.subject = subject;
            this.fault = fault;
        }

        List<String> options(Facts facts) {
            return this == MIGRATION ? facts.options() : facts.replication();
        }
    }

    private static final String FILE = "/etc/pve/datacenter.cfg";
    private static final String NAME = "cluster.migration";
    private static final String PART = "(?:(?:type=)?(?:in)?secure|network=[0-9A-Fa-f:.]+/\\d{1,3})";

    private static final String KNOWN_LINES =
            "(?:migration|replication):\\s*%s(?:,%s)?|migration_unsecure:\\s*[01]".formatted(PART, PART);

    private static final PerlScript SCRIPT = PerlScript.beside(MigrationEncryption.class, "migration-settings.pl");

    private static final Probe<Map<String, String>> SETTINGS = Probe.command(
                    NAME,
                    Perl.command(SCRIPT),
                    Duration.ofSeconds(4),
                    output -> settings(
                            Sections.parse(output.stdout()).text("settings").orThrow()))
            .withSources("Migration settings: `/etc/pve/datacenter.cfg`");

    private static final Probe<Facts> PROBE = Probe.both(
            ExpectedLines.of(SETTINGS, NAME, Map.of("settings", KNOWN_LINES)),
            Membership.PROBE,
            MigrationEncryption::facts);

    private static Facts facts(Map<String, String> settings, Membership membership) {
        List<Cidr> addresses = membership.members().orThrow().nodes().values().stream()
                .flatMap(node -> node.ip().flatMap(Cidr::parse).stream())
                .toList();
        return new Facts(migration(settings), parts(settings.getOrDefault("replication", "")), addresses);
    }

    private static Map<String, String> settings(String lines) {
        Map<String, String> settings = new HashMap<>();
        lines.lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0], parts[1].strip()));
        return settings;
    }

    private static List<String> parts(String property) {
        return List.of(property.replace("type=", "").split(","));
    }

    /** {@code migration_unsecure} counts only without a type (pve-cluster, PVE/DataCenterConfig.pm). */
    private static List<String> migration(Map<String, String> settings) {
        List<String> options = new ArrayList<>(parts(settings.getOrDefault("migration", "")));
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
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        Verdict migration = evaluate(read, Traffic.MIGRATION);
        Verdict replication = evaluate(read, Traffic.REPLICATION);
        if (migration instanceof Verdict.Fail first && replication instanceof Verdict.Fail) {
            return first.and("; so do replication jobs")
                    .comparedOn(Traffic.REPLICATION.fault)
                    .remedy(remedy(read.iterator().next(), List.of(Traffic.values())));
        }
        return worse(migration, replication);
    }

    /** Prefers a failure to an unknown result, and that to a pass. */
    private static Verdict worse(Verdict first, Verdict second) {
        return first instanceof Verdict.Fail || second instanceof Verdict.Pass ? first : second;
    }

    private static Verdict evaluate(Collection<Facts> members, Traffic traffic) {
        return members.stream()
                .filter(facts -> traffic.options(facts).contains("insecure"))
                .map(facts -> insecure(facts, traffic))
                .reduce(MigrationEncryption::worse)
                .orElseGet(() -> Verdict.pass("%s are encrypted", traffic.subject)
                        .evidence(traffic.property + " type secure, or not set", FILE));
    }

    private static Verdict insecure(Facts facts, Traffic traffic) {
        Optional<Cidr> network = traffic.options(facts).stream()
                .filter(option -> option.startsWith("network="))
                .findFirst()
                .flatMap(option -> Cidr.enclosing(option.substring("network=".length())));
        if (network.isPresent() && facts.addresses().isEmpty()) {
            return Verdict.unknown("%s are unencrypted, and the members' addresses could not be read", traffic.subject);
        }
        if (network.isPresent() && facts.addresses().stream().noneMatch(network.get()::covers)) {
            return Verdict.pass("%s are unencrypted, but use the dedicated network %s", traffic.subject, network.get())
                    .evidence("%s type insecure, network %s".formatted(traffic.property, network.get()), FILE);
        }
        return Verdict.fail(
                        "%s are unencrypted and use the members' main network%s",
                        traffic.subject, network.map(cidr -> " " + cidr).orElse(""))
                .comparedOn(traffic.fault)
                .expected("type=secure, or a dedicated %s network".formatted(traffic.property))
                .actual("type=insecure")
                .remedy(remedy(facts, List.of(traffic)));
    }

    private static Remedy remedy(Facts facts, List<Traffic> unencrypted) {
        Secure edit =
                new Secure(unencrypted.stream().map(traffic -> traffic.property).toList());
        Remedy.Steps steps = Remedy.steps(new Change.EditFile(FILE, edit, /* live= */ true));
        return unencrypted.contains(Traffic.MIGRATION)
                ? steps.given(tunnels(facts))
                        .noting("Encrypted migrations go through an SSH tunnel, which is slower on fast networks.")
                : steps;
    }

    /** An unencrypted migration of a VM needs no forwarding, so it may have been disabled unnoticed. */
    private static Change.Precondition tunnels(Facts facts) {
        String addresses = facts.addresses().stream()
                .map(Cidr::shortest)
                .map(Shell::quote)
                .sorted()
                .collect(Collectors.joining(" "));
        return Change.Precondition.unused(
                """
                for address in %s; do
                    settings=$(sshd -T -C "user=root,host=$address,addr=$address") || exit
                    if printf '%%s\\n' "$settings" | grep -Eiqx 'disableforwarding yes|allow(tcp|streamlocal)forwarding (no|remote)'; then echo "$address"; fi
                done""".formatted(addresses),
                "encrypted migrations need SSH forwarding, which sshd denies to these members",
                "on every member, allow AllowTcpForwarding and AllowStreamLocalForwarding for root from the other members");
    }

    /** Changes only the type, and keeps the network. */
    record Secure(List<String> properties) implements Edit {
        @Override
        public String apply(Optional<String> current) {
            String text = current.orElse("");
            for (String property : properties) {
                text = text.replaceAll("(?m)^(%s:.*)\\binsecure\\b".formatted(property), "$1secure")
                        .replaceAll("(?m)^(%s_unsecure:[ \\t]*)1".formatted(property), "$10");
            }
            return text;
        }

        @Override
        public String purpose() {
            return "set the %s type to secure".formatted(String.join(" and ", properties));
        }
    }
}
