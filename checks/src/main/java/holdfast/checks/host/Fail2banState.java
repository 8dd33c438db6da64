package holdfast.checks.host;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.UnitProperties;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An installed or required fail2ban, as fail2ban-client and systemd report it.
 *
 * @param missing the packages to install, in this order; read only if the policy requires fail2ban
 * @param started when the running server started
 * @param managed whether holdfast's jail file exists
 * @param outdated the jail files of earlier versions that exist
 * @param outdatedExempt the exemptions in those files
 * @param hasDefaultIgnoreip whether jail.conf itself defines {@code ignoreip}
 * @param configured the enabled jails; empty if fail2ban rejects its configuration
 * @param running the jails of the running server; read only if {@code managed}
 * @param client the address that this run connects from
 * @param clusterNetworks the migration and replication networks; empty if datacenter.cfg could not be read
 * @param listed the exemptions in holdfast's present jail file
 * @param apiClients see {@link ApiProxies}; read only while the jails run
 * @param startError why fail2ban rejects its configuration; may be empty
 */
record Fail2banState(
        List<String> missing,
        ServiceUnit unit,
        Optional<Instant> started,
        boolean managed,
        List<String> outdated,
        List<Cidr> outdatedExempt,
        boolean hasDefaultIgnoreip,
        Optional<List<JailState>> configured,
        List<JailState> running,
        Optional<Cidr> client,
        List<Integer> sshPorts,
        Optional<List<Cidr>> clusterNetworks,
        List<Cidr> listed,
        Bans bans,
        JailLimits limits,
        List<String> apiClients,
        String startError) {

    /** A jail with the networks that it never bans. */
    record JailState(String name, List<Cidr> exempt) {

        boolean exempts(Cidr network) {
            return exempt.stream().anyMatch(entry -> entry.covers(network));
        }
    }

    private record JailRow(
            @FieldSyntax(".*") String name,
            @FieldSyntax(".*") String exempt) {}

    private static final List<String> OUTDATED = List.of(Fail2ban.OUTDATED_JAIL, Fail2ban.UNDO_EXEMPTIONS);

    private static final String PACKAGE = "fail2ban";

    /** In the order of their installation. */
    private static final List<String> PACKAGES = List.of("iptables", "nftables", "ipset", "python3-systemd", PACKAGE);

    private static final Probe<Optional<Fail2banState>> OPTIONAL = expected(command("0"));
    private static final Probe<Optional<Fail2banState>> REQUIRED = expected(command("1"));

    /** The value is empty if fail2ban is neither installed nor required. */
    static Probe<Optional<Fail2banState>> probe(Policy policy) {
        return policy.get(PolicyKeys.HOST_FAIL2BAN) ? REQUIRED : OPTIONAL;
    }

    boolean isInstalled() {
        return !missing.contains(PACKAGE);
    }

    boolean hasFailed() {
        return unit.active().equals("failed") && unit.unitFile().equals("enabled");
    }

    String failureNote() {
        String failed = "fail2ban is enabled but has failed, so it bans no address";
        if (startError.isEmpty()) {
            return failed + "; to see why: journalctl -u fail2ban -n 20";
        }
        if (!startError.contains("any log file")) {
            return "%s (%s); correct that line, whose error 'fail2ban-client -t' shows, and then start it: systemctl restart fail2ban"
                    .formatted(failed, startError);
        }
        return "%s (%s); set 'backend = systemd' in that jail's section of /etc/fail2ban/jail.local, or disable the jail, and then start it: systemctl restart fail2ban"
                .formatted(failed, startError);
    }

    private static Probe<Optional<Fail2banState>> command(String required) {
        return Probe.command(
                        "host.fail2ban",
                        Perl.command(
                                PerlScript.beside(Fail2banState.class, "fail2ban.pl"),
                                Stream.concat(
                                                Stream.of(Fail2ban.JAIL, required, Fail2ban.TRIAL, ApiProxies.QUERY),
                                                OUTDATED.stream())
                                        .toArray(String[]::new)),
                        Duration.ofSeconds(60),
                        output -> parse(Sections.parse(output.stdout()).finished()))
                .withSources("fail2ban: `fail2ban-client`, its log, `systemctl show` and `/etc/fail2ban`");
    }

    private static Probe<Optional<Fail2banState>> expected(Probe<Optional<Fail2banState>> state) {
        return ExpectedLines.of(
                state,
                "host.fail2ban",
                Map.of(
                        "unit",
                        "LoadState=(?:loaded|not-found|masked)|ActiveState=(?:active|inactive|failed)|Linked=yes"
                                + "|UnitFileState=(?:enabled|disabled|masked|static|generated|)",
                        "managed",
                        "yes",
                        "outdated",
                        "/\\S+",
                        "running",
                        "\\S+(?:\\t.*)?",
                        "ssh-ports",
                        "[0-9 ]+"));
    }

    static Optional<Fail2banState> parse(Sections sections) {
        if (section(sections, "unit").exit() == Sections.ABSENT) {
            return Optional.empty();
        }
        String unit = text(sections, "unit");
        UnitProperties properties = UnitProperties.of(unit);
        for (String name : List.of("LoadState", "ActiveState", "UnitFileState")) {
            if (!properties.values().containsKey(name)) {
                throw new IllegalArgumentException("systemd did not report the %s of fail2ban.service".formatted(name));
            }
        }
        List<String> missing = words(sections.section("missing")
                        .map(section -> section.text())
                        .orElse(""))
                .toList();
        return Optional.of(new Fail2banState(
                PACKAGES.stream().filter(missing::contains).toList(),
                properties.unit("fail2ban.service", unit.contains("Linked=yes")),
                words(text(sections, "started"))
                        .findFirst()
                        .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds))),
                text(sections, "managed").equals("yes"),
                OUTDATED.stream().filter(text(sections, "outdated")::contains).toList(),
                networks(text(sections, "outdated-exempt")),
                text(sections, "default-ignoreip").equals("yes"),
                Optional.of(section(sections, "configured"))
                        .filter(Sections.Section::ok)
                        .map(Fail2banState::jails),
                jails(section(sections, "running")),
                Cidr.parse(text(sections, "client")),
                words(text(sections, "ssh-ports"))
                        .map(Integer::valueOf)
                        .distinct()
                        .sorted()
                        .toList(),
                Optional.of(section(sections, "networks"))
                        .filter(Sections.Section::ok)
                        .map(section -> networks(section.text())),
                networks(text(sections, "listed")),
                Bans.parse(sections),
                JailLimits.parse(
                        sections.section("limits").map(Sections.Section::text).orElse("")),
                text(sections, "api-clients").lines().toList(),
                Clean.line(sections.text("start-error").orElse(""), TextSize.VALUE)));
    }

    private static List<JailState> jails(Sections.Section section) {
        return section.text()
                .lines()
                .filter(line -> !line.isBlank())
                .flatMap(line -> RowFormat.tabsAndRest(JailRow.class).parse(line).stream())
                .map(row -> new JailState(row.name(), networks(row.exempt())))
                .toList();
    }

    /** Parses networks, ignoring host names. */
    private static List<Cidr> networks(String text) {
        return words(text).flatMap(word -> Cidr.enclosing(word).stream()).toList();
    }

    private static Stream<String> words(String text) {
        return Stream.of(text.split("[\\s,]+")).filter(word -> !word.isEmpty());
    }

    private static String text(Sections sections, String name) {
        return section(sections, name).text().strip();
    }

    private static Sections.Section section(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException("the fail2ban output is missing the section " + name));
    }
}
