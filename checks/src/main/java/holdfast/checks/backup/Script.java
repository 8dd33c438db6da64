package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.remote.remedy.WithdrawnContent.BACKUP_SCRIPT;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Recipient;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that the installed backup script is not the withdrawn version, which opens the live database. */
@CheckInfo(
        id = "backup.script",
        since = 2,
        title = "The configuration backup script is not the withdrawn version",
        problem = "The configuration backup script damages pmxcfs",
        severity = Severity.HIGH,
        references = {"pve-cluster src/pmxcfs/pmxcfs.c", "sqlite.org, How To Corrupt An SQLite Database File"})
public final class Script implements Check.OfNode<Optional<Script.Installed>> {

    /**
     * The installed script.
     *
     * @param omitsPins whether the node has pinned interface names that the script does not back up
     * @param settings the values that the script was rendered with; empty if they are not valid
     */
    record Installed(boolean withdrawn, boolean omitsPins, Optional<DailyBackup.Script> settings) {}

    /** Empty if no script is installed. */
    static final Probe<Optional<Installed>> PROBE = Probe.any(
                    "backup.script",
                    Perl.command(PerlScript.beside(Script.class, "script.pl"), BACKUP_SCRIPT.marker()),
                    Duration.ofSeconds(10),
                    output -> output.ok()
                            ? Sections.parse(output.stdout())
                                    .finished()
                                    .file("script")
                                    .map(text -> text.map(Script::parse))
                            : Reading.unknown("the backup script could not be read: %s", output.errorMessage()))
            .withSources("The backup script: `/etc/holdfast/backup.sh`, and whether"
                    + " `/usr/local/lib/systemd/network` has files");

    private static Installed parse(String text) {
        Map<String, String> values = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                // The last assignment is the effective one.
                .forEach(pair ->
                        values.put(pair[0], pair[1].replaceAll("\"|\\s+#.*", "").strip()));
        String withdrawn = values.getOrDefault("withdrawn", "");
        if (!withdrawn.matches("yes|no")) {
            throw new IllegalArgumentException("the version of the backup script was not reported");
        }
        String keep = values.getOrDefault("keep", "");
        List<Optional<Recipient>> recipients = Stream.of(
                        values.getOrDefault("recipients", "?").split(" "))
                .filter(word -> !word.isEmpty())
                .map(Recipient::parse)
                .toList();
        return new Installed(
                withdrawn.equals("yes"),
                values.containsKey("pins"),
                BackupTarget.parse(values.getOrDefault("to", ""))
                        .filter(target -> keep.matches("[1-9]\\d{0,5}")
                                && recipients.stream().allMatch(Optional::isPresent))
                        .map(target -> new DailyBackup.Script(
                                target,
                                Integer.parseInt(keep),
                                recipients.stream().map(Optional::orElseThrow).toList())));
    }

    @Override
    public Probe<Optional<Installed>> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(Optional<Installed> installed, Policy policy) {
        if (installed.isEmpty()) {
            return nothingToExamine("holdfast has not installed a backup script");
        }
        if (!installed.get().withdrawn()) {
            return pass("%s is not the withdrawn version", DailyBackup.SCRIPT)
                    .evidence("the script is installed, and differs from the withdrawn version", DailyBackup.SCRIPT);
        }
        return fail("%s %s", DailyBackup.SCRIPT, BACKUP_SCRIPT.harm())
                .comparedOn("withdrawn-script")
                .expected("a script that opens only a copy of config.db")
                .actual("the withdrawn version")
                .remedy(installed
                        .get()
                        .settings()
                        .map(DailyBackup::replacement)
                        .orElseGet(() -> Remedy.refused(
                                "the backup script was edited, and its destination, retention or recipients are not recognized",
                                "remove the script: rm " + DailyBackup.SCRIPT,
                                Advice.holdfast("set up the backup again", "fix --checks backup.cluster-config"))));
    }
}
