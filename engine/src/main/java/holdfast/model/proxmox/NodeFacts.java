package holdfast.model.proxmox;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Basic facts about a node.
 *
 * @param hostname {@code uname -n}
 * @param os the operating system's name and version
 * @param kernel {@code uname -r}
 * @param packages the versions of the queried packages that are installed
 */
public record NodeFacts(String hostname, String os, String kernel, Map<String, String> packages) {

    /** Files and dpkg's own list; {@code pveversion} would cost half a second of Perl. */
    public static final Probe<NodeFacts> PROBE = Probe.command(
                    "node.facts",
                    Sections.SHELL + """
                    small hostname /proc/sys/kernel/hostname
                    small kernel /proc/sys/kernel/osrelease
                    small os-release /etc/os-release
                    section packages dpkg-query -W -f '${Package} ${Version} ${db:Status-Status}\\n' pve-manager pve-cluster pve-firewall pve-qemu-kvm qemu-server
                    """,
                    Duration.ofSeconds(8),
                    output -> parse(Sections.parse(output.stdout())))
            .withSources("Versions: `/etc/os-release`, the running kernel and `dpkg-query`");

    /** The same without the host name, so that nodes with the same software can share their findings. */
    public static final Probe<NodeFacts> SOFTWARE =
            new Probe.Excerpt<>(PROBE, node -> new NodeFacts("", node.os(), node.kernel(), node.packages()));

    /** A package stays in use during an upgrade, also an interrupted one (dpkg(1), Package states). */
    private static final Pattern PRESENT = Pattern.compile(
            "(\\S+) (\\S+) (?:installed|half-installed|unpacked|half-configured|triggers-awaited|triggers-pending)");

    private static final Pattern ABSENT = Pattern.compile(".* (?:not-installed|config-files)");

    private static final Pattern RELEASE = Pattern.compile("Debian GNU/Linux (\\d+).*");

    public NodeFacts {
        packages = Map.copyOf(packages);
    }

    /** Returns the major release of Proxmox VE, such as 9; empty without one. */
    public String majorRelease() {
        return packages.getOrDefault("pve-manager", "").replaceFirst("\\D.*", "");
    }

    static NodeFacts parse(Sections sections) {
        Map<String, String> packages = new HashMap<>();
        Sections.Section listed = sections.section("packages")
                .orElseThrow(() -> new IllegalArgumentException("the package list is missing from the output"));
        // dpkg-query exits with 1 when one of several packages is unknown; the others are listed all the same. With
        // any other status it could not read its database, which does not mean that nothing is installed.
        if (listed.exit() > 1) {
            throw new IllegalArgumentException("dpkg-query: " + listed.error());
        }
        for (String line : listed.text().lines().toList()) {
            Matcher present = PRESENT.matcher(line);
            if (present.matches()) {
                packages.put(present.group(1), present.group(2));
            } else if (line.startsWith("pve-manager ") && !ABSENT.matcher(line).matches()) {
                // Otherwise the node would count as plain Debian, and most checks would be skipped.
                throw new IllegalArgumentException("dpkg reports an unknown state: " + line);
            }
        }
        return new NodeFacts(
                text(sections, "hostname"),
                sections.section("os-release")
                        .flatMap(section -> value(section.text(), "PRETTY_NAME"))
                        .orElse(""),
                text(sections, "kernel"),
                packages);
    }

    private static String text(Sections sections, String name) {
        return sections.section(name)
                .filter(Sections.Section::ok)
                .map(section -> section.text().strip())
                .orElse("");
    }

    private static Optional<String> value(String osRelease, String key) {
        return osRelease
                .lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1).replaceAll("^[\"']|[\"']$", ""))
                .findFirst();
    }

    /** Whether the package pve-manager is installed: what makes a Debian machine a Proxmox VE node. */
    public boolean isProxmox() {
        return packages.containsKey("pve-manager");
    }

    /** The version of pve-manager, such as {@code 8.4.21}. */
    public Optional<String> pveVersion() {
        return Optional.ofNullable(packages.get("pve-manager"));
    }

    /** The major release, such as {@code 13}; empty for any other system. */
    public Optional<String> debianRelease() {
        Matcher release = RELEASE.matcher(os);
        return release.matches() ? Optional.of(release.group(1)) : Optional.empty();
    }
}
