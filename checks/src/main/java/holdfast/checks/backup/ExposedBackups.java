package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Recipient;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The unencrypted configuration backups that other users can read.
 *
 * @param unexamined the destinations that could not be read, each with the reason
 */
record ExposedBackups(List<Entry> files, List<Entry> unexamined) {

    /** A destination, with a file name or an error. */
    record Entry(BackupTarget destination, String text) {}

    private record Row(
            @FieldSyntax(".*") String destination,
            @FieldSyntax(".*") String text) {}

    static final String FUNCTION = ScriptFile.beside(ExposedBackups.class, "readable-files.sh");
    static final String SCRIPT = FUNCTION + ScriptFile.beside(ExposedBackups.class, "exposed-backups.sh");

    static final String CREATE_KEY =
            "to encrypt the backups, create a key on a computer that is not a node, and keep a copy of it: "
                    + Recipient.CREATE_AGE_KEY;
    static final Advice ADD_KEY = PolicyEntry.add(PolicyKeys.BACKUP_RECIPIENTS, PolicyEntry.Placeholder.PUBLIC_KEY)
            .step("add its public key to backup.recipients in the policy");

    private static final int NAMED = 3;
    private static final int LISTED = 50;

    /** The probe prints each of the two sections only if it has entries. */
    static ExposedBackups of(Sections sections) {
        return new ExposedBackups(entries(sections, "exposed"), entries(sections, "unexamined"));
    }

    private static List<Entry> entries(Sections sections, String name) {
        return sections.section(name).stream()
                .flatMap(section -> RowFormat.tabsAndRest(Row.class).recognized(section.text()).stream())
                .map(row -> new Entry(
                        new BackupTarget(row.destination()),
                        Clean.line(row.text().strip(), TextSize.VALUE)))
                .toList();
    }

    /** Names the files, if there are any. */
    Optional<String> problem() {
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of("other users can read the cluster's private keys in %s: %s"
                        .formatted(Plural.count(files.size(), "unencrypted backup"), Plural.list(paths(), NAMED)));
    }

    private List<String> paths() {
        return files.stream()
                .map(file -> file.destination().text() + "/" + file.text())
                .toList();
    }

    /** Returns the check's result, given that of its other conditions. Their fix stays, because it can encrypt new backups. */
    Verdict addTo(Verdict others, Policy policy) {
        if (files.isEmpty()) {
            return others instanceof Verdict.Pass && !unexamined.isEmpty()
                    ? unknown(
                            "the permissions of the unencrypted backups in %s could not be read: %s; make it reachable, encrypt the backups, or remove a former directory from /var/lib/holdfast-backup/destinations",
                            unexamined.getFirst().destination().text(),
                            unexamined.getFirst().text())
                    : others;
        }
        List<String> paths = paths();
        // The file names change with each backup.
        Verdict.Fail exposure = FaultId.addTo(
                        fail("%s", problem().orElseThrow()),
                        destinations().map(one -> FaultId.of("readable-by-others", one.text())))
                .severity(Severity.HIGH)
                .expected("backups that are encrypted, or readable only by root")
                .actual(Plural.count(paths.size(), "readable backup"))
                .evidence(paths.stream().limit(LISTED).map("readable: "::concat).toList());
        Optional<Remedy> fix = others instanceof Verdict.Fail failed ? failed.remedy() : Optional.empty();
        List<CharSequence> advice = advice(policy, fix);
        return FaultId.withFurther(
                exposure.remedy(
                        fix.orElse(null) instanceof Remedy.Steps steps
                                ? steps.advising(advice)
                                : new Remedy.Refused(
                                        "holdfast does not move or delete backups", advice, Optional.empty())),
                others);
    }

    private List<CharSequence> advice(Policy policy, Optional<Remedy> fix) {
        List<CharSequence> steps = new ArrayList<>();
        fix.filter(Remedy.Refused.class::isInstance).ifPresent(refused -> steps.addAll(refused.advice()));
        if (policy.get(PolicyKeys.BACKUP_RECIPIENTS).isEmpty()) {
            steps.addAll(List.of(CREATE_KEY, ADD_KEY));
        }
        if (policy.get(PolicyKeys.BACKUP_RECIPIENTS).isEmpty() || fix.orElse(null) instanceof Remedy.Steps) {
            steps.add(Advice.holdfast("make a new backup", "fix --checks backup.cluster-config"));
        }
        destinations().map(this::move).forEach(steps::add);
        return steps;
    }

    /** A share that ignores modes also ignores chmod. A few readable files are exceptions, so the others stay. */
    private String move(BackupTarget destination) {
        List<String> names = files.stream()
                .filter(file -> file.destination().equals(destination))
                .map(file -> Shell.word(destination.directory() + "/" + file.text()))
                .toList();
        String command = "install -d -m 700 ~/exposed-backups && mv %s ~/exposed-backups"
                .formatted(
                        names.size() > NAMED
                                ? destination.directory() + "/holdfast-*Z.tar.gz"
                                : String.join(" ", names));
        return "as root on the node, move the unencrypted backups to a private directory: "
                + (destination.isRemote() ? "ssh %s %s".formatted(destination.login(), Shell.quote(command)) : command);
    }

    private Stream<BackupTarget> destinations() {
        return files.stream().map(Entry::destination).distinct();
    }
}
