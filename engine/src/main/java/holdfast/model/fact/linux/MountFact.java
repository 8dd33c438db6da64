package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Attribute;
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
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The file system that is mounted at a path. */
public final class MountFact implements Fact<Rows> {

    private record Row(String type, String source, String mountOptions, String fileSystemOptions) {}

    private static final Pattern PATH = Pattern.compile("/|(/(?!\\.\\.?(/|$))[^/*?\\p{Cntrl}]{1,255}){1,32}");

    private static final FactSchema SCHEMA = new FactSchema(
            "mount",
            "A mount point, such as /tmp",
            new Attribute("options", ValueType.WORDS, "The effective mount options"),
            List.of(
                    new Attribute("type", ValueType.TEXT, "The file system type"),
                    new Attribute("source", ValueType.TEXT, "The device or share")),
            List.of(),
            false);

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "mount", Perl.command(PerlScript.beside(MountFact.class, "mount.pl")), Duration.ofSeconds(10));

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "findmnt " + query.subject();
    }

    @Override
    public Optional<String> problem(Query query) {
        return PATH.matcher(query.subject()).matches()
                ? Optional.empty()
                : Optional.of("expected an absolute path without wildcards or a final slash, such as /dev/shm");
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(query.subject());
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(query.subject())
                .map(rows -> rows.stream()
                        .map(fields -> RowFormat.of(Row.class, fields))
                        .map(row -> Observation.of(
                                query.subject(),
                                Map.of("type", row.type(), "source", row.source(), "options", options(row))))
                        .toList());
    }

    /** Merges the options of the mount and of its file system. Either can make it read-only. */
    private static String options(Row row) {
        Set<String> options = new LinkedHashSet<>(ValueType.words(row.mountOptions() + "," + row.fileSystemOptions()));
        if (options.contains("ro")) {
            options.remove("rw");
        }
        return String.join(",", options);
    }

    @Override
    public String describeMissing(Query query) {
        return query.subject() + " is not a mount point";
    }

    @Override
    public List<String> advice(Query query, List<Deviation> deviations) {
        String path = query.subject();
        if (deviations.stream().allMatch(one -> one.found().isEmpty())) {
            return List.of("add a file system for %s to /etc/fstab".formatted(path));
        }
        String edit = "change the entry for %s in /etc/fstab or in its mount unit".formatted(path);
        return deviations.stream().allMatch(one -> one.attributes().equals(Set.of("options")))
                ? List.of(edit, "apply the options: mount -o remount " + Shell.word(path))
                : List.of(edit);
    }
}
