package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the installed programs and libraries against dpkg's checksums. */
@CheckInfo(
        id = "host.package-integrity",
        title = "Installed programs match their packages",
        problem = "An installed program differs from its package",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        since = 2,
        references = {"dpkg(1) --verify"})
public final class PackageIntegrity implements Check.OfNode<PackageIntegrity.Facts> {

    /**
     * The result of {@code dpkg --verify}.
     *
     * @param count the number of programs that differ
     * @param programs the first of them, each with the key {@code changed} or {@code missing}
     * @param digests by file, so that a waiver covers only one content
     * @param patchers what would modify a changed file of the web interface again
     */
    record Facts(
            int packages,
            int count,
            List<FaultId> programs,
            Map<String, String> digests,
            List<Patcher> patchers,
            List<String> unrecognized)
            implements Partial {

        static Facts parse(String output) {
            Sections sections = Sections.parse(output).finished();
            List<FaultId> programs = new ArrayList<>();
            List<String> unrecognized = new ArrayList<>();
            for (String line : sections.required("programs").lines().toList()) {
                if (line.startsWith("changed /") || line.startsWith("missing /")) {
                    programs.add(new FaultId(line.substring(0, 7), line.substring(8)));
                } else {
                    unrecognized.add("dpkg --verify: " + line);
                }
            }
            int count = (int) sections.number("count");
            if (count > 0 && programs.isEmpty() && unrecognized.isEmpty()) {
                throw new IllegalArgumentException("the list of changed programs is missing");
            }
            Map<String, String> digests = sections.section("digests").stream()
                    .flatMap(section -> section.text().lines())
                    .filter(line -> line.matches("[0-9a-f]{64}  /.*"))
                    .collect(Collectors.toMap(
                            line -> line.substring(66), line -> "#" + line.substring(0, 32), (first, same) -> first));
            List<Patcher> patchers = sections.section("patchers").stream()
                    .flatMap(section -> section.text().lines())
                    .map(line -> new Patcher(List.of(line.split("\t", 2))))
                    .toList();
            return new Facts((int) sections.number("packages"), count, programs, digests, patchers, unrecognized);
        }
    }

    /**
     * An apt hook, cron job or systemd unit.
     *
     * @param files its own file, then the script that it runs, if any
     */
    record Patcher(List<String> files) {

        String describe() {
            return String.join(" through ", files);
        }

        /** Other files can hold unrelated jobs, or need further steps. */
        String removal() {
            String file = files.getFirst();
            String unit = Shell.word(file.substring(file.lastIndexOf('/') + 1));
            if (file.endsWith(".service")) {
                return "first disable the service: systemctl disable " + unit;
            }
            if (file.endsWith(".path") || file.endsWith(".timer")) {
                return "first stop and disable the unit that starts the patch: systemctl disable --now " + unit;
            }
            return "first remove the %s that modifies the file from %s"
                    .formatted(file.startsWith("/etc/apt/") ? "apt hook" : "job", file);
        }
    }

    /** The files without which the web interface cannot start, and their packages. */
    private static final Map<String, String> INTERFACE = Map.of(
            "/usr/share/javascript/proxmox-widget-toolkit/proxmoxlib.js", "proxmox-widget-toolkit",
            "/usr/share/pve-manager/js/pvemanagerlib.js", "pve-manager");

    private static final Probe<Facts> PROBE = Probe.recalling(
            Probe.command(
                            "host.packages",
                            Perl.command(PerlScript.beside(PackageIntegrity.class, "packages.pl")),
                            Duration.ofMinutes(2),
                            output -> Facts.parse(output.stdout()))
                    .withSources("Installed programs: `dpkg --verify`"),
            CacheMode.DAILY.reusedByFix());

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        if (facts.programs().isEmpty()) {
            return pass("the programs of %s match dpkg's checksums", Plural.count(facts.packages(), "package"))
                    .evidence("no modified program in " + Plural.count(facts.packages(), "package"), "dpkg --verify");
        }
        List<String> lines = facts.programs().stream()
                .map(program -> "%s is %s".formatted(program.value(), program.key()))
                .toList();
        // The web interface is often patched on purpose, and does not run as root.
        boolean isOnlyInterface = facts.count() == lines.size()
                && facts.programs().stream().allMatch(program -> program.value().endsWith(".js"));
        List<String> interfacePackages = facts.programs().stream()
                .flatMap(program -> Stream.ofNullable(INTERFACE.get(program.value())))
                .toList();
        String message = String.join("; ", lines.stream().limit(10).toList())
                + Plural.moreClauses(facts.count(), Math.min(10, lines.size()));
        if (!interfacePackages.isEmpty()) {
            message += ", which can leave the web interface blank";
        }
        if (!facts.patchers().isEmpty()) {
            message += "; %s would modify the web interface again"
                    .formatted(Plural.list(
                            facts.patchers().stream().map(Patcher::describe).toList(), 5));
        }
        Verdict.Fail failure = FaultId.addTo(
                        fail("%s", message),
                        facts.programs().stream()
                                .map(program ->
                                        program.qualified(facts.digests().getOrDefault(program.value(), ""))))
                .severity(isOnlyInterface ? Severity.LOW : Severity.HIGH)
                .expected("no program differs from its package")
                .actual(Plural.count(facts.count(), "program differs", "programs differ"))
                .evidence(lines);
        List<String> advice =
                new ArrayList<>(facts.patchers().stream().map(Patcher::removal).toList());
        if (interfacePackages.size() == facts.count()) {
            advice.add("restore the web interface: apt install --reinstall " + String.join(" ", interfacePackages));
            advice.add("reload the page without the browser's cache");
        } else {
            advice.addFirst("if the change is unexplained, treat the node as compromised and preserve the file");
            advice.add("find the package of each file, for example: dpkg -S "
                    + Shell.word(facts.programs().getFirst().value()));
            advice.add("restore its files: apt install --reinstall PACKAGE");
        }
        return failure.advice(advice.toArray(CharSequence[]::new));
    }
}
