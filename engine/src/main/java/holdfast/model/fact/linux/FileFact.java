package holdfast.model.fact.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Files by path or glob: their type, ownership, mode, age and content. */
public final class FileFact implements Fact<Rows> {

    /** The option whose value the reader of a check file renders. */
    public static final String TEMPLATE = "template";

    static final Attribute MODE = new Attribute("mode", ValueType.MODE, "The permissions, in octal");

    private static final String ACL = "shared_by_acl";
    private static final Set<String> OF_SSHD = Set.of("sshd:Include", "sshd:HostKey", "sshd:Banner");

    private static final FactSchema SCHEMA = new FactSchema(
            "file",
            "An absolute path, which may contain *, ?, [a-z] and **; or sshd:Include, sshd:HostKey or sshd:Banner",
            new Attribute("content", ValueType.CONTENT, "The text of the file"),
            List.of(
                    Attribute.choice("type", "file", "directory", "socket", "fifo", "device", "link"),
                    new Attribute("path", ValueType.TEXT, "The path that the glob matched"),
                    new Attribute("owner", ValueType.TEXT, "The owner's name"),
                    new Attribute("group", ValueType.TEXT, "The group's name"),
                    new Attribute("uid", ValueType.NUMBER, "The owner's ID"),
                    new Attribute("gid", ValueType.NUMBER, "The group's ID"),
                    MODE,
                    new Attribute(ACL, ValueType.BOOLEAN, "An ACL can give further users or groups access"),
                    new Attribute("age", ValueType.DURATION, "The time since the last modification"),
                    new Attribute("size", ValueType.NUMBER, "The size in bytes"),
                    new Attribute("link_target", ValueType.TEXT, "The target of a symbolic link; otherwise empty")),
            List.of(new FactSchema.Option(TEMPLATE, "The content that 'fix: auto' writes")),
            true);

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "file",
            Perl.command(PerlScript.beside(FileFact.class, "file.pl"), FileWrites.SECRET_PATHS, FileWrites.SECRET_TEXT),
            Duration.ofSeconds(20));

    private static final Set<String> TYPES = Set.of("file", "directory", "link", "socket", "fifo", "device");
    private static final Set<String> FIXABLE =
            Set.of(Deviation.EXISTS, "content", "mode", "owner", "group", "uid", "gid");
    private static final String BEHIND_LINK = "behind_link";

    /** The classes that file.pl expands. */
    private static final Pattern CHARACTER_CLASS = Pattern.compile("\\[!?[A-Za-z0-9_.-]+]");

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return (query.attributes().contains("content")
                        ? "cat "
                        : query.attributes().contains("shared_by_acl") ? "ls -ldL " : "stat -L ")
                + query.subject().replaceFirst("^sshd:(.*)", "the files of $1 in sshd_config");
    }

    @Override
    public Optional<String> problem(Query query) {
        String path = query.subject();
        if (OF_SSHD.contains(path)) {
            return query.option(TEMPLATE).map(template -> "a template needs a path, not " + path);
        }
        if (!path.startsWith("/") || (path + "/").matches(".*/\\.\\.?/.*") || path.length() > 1000) {
            return Optional.of("'%s' must be an absolute path without '.' or '..'".formatted(path));
        }
        if (path.matches(".*\\{.*,.*}.*")) {
            return Optional.of("braces are not expanded in '%s': give a list of paths".formatted(path));
        }
        if (CHARACTER_CLASS.matcher(path).replaceAll("").contains("[")) {
            return Optional.of(
                    "unsupported character class in '%s': use a form such as [a-z] or [!0-9]".formatted(path));
        }
        return query.option(TEMPLATE).flatMap(template -> FileWrites.problem(path, false));
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(subject(query));
    }

    private static String subject(Query query) {
        // Without ages and sizes, the output of most nodes is identical and is evaluated once.
        Set<String> compared = query.attributes();
        return (compared.contains(ACL) ? "@" : "")
                + (compared.contains("age") || compared.contains("size") ? "~" : "")
                + (compared.contains("content") ? "+" : "-")
                + query.subject();
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(subject(query)).then(rows -> {
            List<Observation> files = new ArrayList<>(rows.size());
            for (List<String> row : rows) {
                boolean withAcl = query.attributes().contains(ACL);
                if (row.size() != (withAcl ? 13 : 12)) {
                    return Reading.unknown("unrecognized output");
                }
                Stat stat = RowFormat.of(Stat.class, row.subList(0, 12));
                if (!TYPES.contains(stat.type())) {
                    return Reading.unknown("unrecognized output");
                }
                Observation file = file(stat);
                files.add(
                        withAcl
                                ? file.with(
                                        ACL,
                                        Reading.known(
                                                Boolean.toString(!row.getLast().equals("0"))))
                                : file);
            }
            return Reading.known(files);
        });
    }

    private record Stat(
            String path,
            String type,
            int mode,
            String uid,
            String gid,
            String owner,
            String group,
            long age,
            String size,
            String linkTarget,
            String behindLink,
            String content) {}

    private static Observation file(Stat stat) {
        long age = stat.age();
        String content = stat.content();
        return new Observation(
                stat.path(),
                "",
                ValueOrigin.NONE,
                Map.ofEntries(
                        known("path", stat.path()),
                        known("type", stat.type()),
                        known("mode", ValueType.mode(stat.mode())),
                        known("uid", stat.uid()),
                        known("gid", stat.gid()),
                        known("owner", stat.owner()),
                        known("group", stat.group()),
                        // A file that was written during the scan can be a moment ahead.
                        age < -60
                                ? Map.entry("age", new Reading.Unknown<>("its modification time is in the future"))
                                : known("age", Long.toString(Math.max(0, age))),
                        known("size", stat.size()),
                        known("link_target", stat.linkTarget()),
                        known(BEHIND_LINK, stat.behindLink()),
                        content.startsWith("=")
                                ? known("content", content.substring(1))
                                : Map.entry("content", new Reading.Unknown<>(content.substring(1)))));
    }

    private static Map.Entry<String, Reading<String>> known(String attribute, String value) {
        return Map.entry(attribute, Reading.known(value));
    }

    /** The kernel writes these states. */
    @Override
    public boolean isPublic(Observation found) {
        return found.name().matches("/sys/devices/system/cpu/vulnerabilities/\\w+");
    }

    @Override
    public String describeMissing(Query query) {
        if (OF_SSHD.contains(query.subject())) {
            return "no file that sshd's %s names exists"
                    .formatted(query.subject().substring("sshd:".length()));
        }
        return isGlob(query) ? "no file matches " + query.subject() : query.subject() + " does not exist";
    }

    private static boolean isGlob(Query query) {
        return OF_SSHD.contains(query.subject())
                || query.subject().chars().anyMatch(one -> one == '*' || one == '?' || one == '[');
    }

    @Override
    public Optional<Remedy> fix(Rows state, Query query, List<Deviation> deviations) {
        List<Change> changes = new ArrayList<>();
        FilePermissions permissions = new FilePermissions();
        for (Deviation deviation : deviations) {
            Optional<String> content = query.option(TEMPLATE)
                    .or(() -> deviation.wanted("content").map(text -> text.stripTrailing() + "\n"));
            boolean writes =
                    deviation.found().isEmpty() || deviation.attributes().contains("content");
            if (!isFixable(deviation) || (writes && (content.isEmpty() || isGlob(query)))) {
                return Optional.empty();
            }
            String path = deviation.found().map(Observation::name).orElse(query.subject());
            Optional<String> refusal = writes ? FileWrites.problem(path, false) : Optional.empty();
            if (deviation.found().isPresent()
                    && !deviation.found().get().value(BEHIND_LINK).equals(Reading.known("0"))) {
                // A user who can replace the link could direct the change at any file.
                refusal = Optional.of(path + " is a symbolic link, or is below one");
            }
            refusal = refusal.isPresent() ? refusal : permissions.add(path, deviation);
            if (refusal.isPresent()) {
                return Optional.of(Remedy.refused(refusal.get(), "change the file manually"));
            }
            if (writes) {
                Optional<String> mismatch = mismatch(content.orElseThrow(), deviation.conditions());
                if (mismatch.isPresent()) {
                    return Optional.of(Remedy.refused(
                            "the new content of %s would violate a condition".formatted(path),
                            "correct the check file or its variables: " + mismatch.get()));
                }
                String mode = deviation.wanted("mode").orElse(FileWrites.defaultMode(path));
                List<Condition> limits = deviation.conditions().stream()
                        .filter(condition -> deviation.found().isEmpty()
                                && condition.attribute().equals(MODE))
                        .toList();
                changes.addAll(FileWrites.changes(path, new ReplaceContent(content.orElseThrow(), mode, limits)));
            }
        }
        changes.addAll(permissions.changes());
        return Optional.of(Remedy.steps(changes.toArray(Change[]::new)));
    }

    /** Describes the first condition that the new content of a file would violate. */
    public static Optional<String> mismatch(String content, List<Condition> conditions) {
        String size = Integer.toString(content.getBytes(UTF_8).length);
        for (Condition condition : conditions) {
            String attribute = condition.attribute().name();
            if (attribute.equals("content") && !condition.test(content).orElse(true)) {
                return Optional.of(condition.describe("the new content", content));
            }
            if (attribute.equals("size") && !condition.test(size).orElse(true)) {
                return Optional.of(condition.describe("the size of the new content", size));
            }
        }
        return Optional.empty();
    }

    @Override
    public List<String> advice(Query query, List<Deviation> deviations) {
        return deviations.stream()
                .filter(deviation -> deviation.attributes().contains(ACL))
                .flatMap(deviation -> deviation.found().stream())
                .map(file -> "review the ACL with getfacl, then remove it: setfacl -b " + Shell.word(file.name()))
                .toList();
    }

    @Override
    public boolean isIdentifier(Attribute attribute) {
        return attribute.type() != ValueType.MODE;
    }

    /** A file is created, but never removed. */
    private static boolean isFixable(Deviation deviation) {
        if (deviation.found().isEmpty()) {
            return deviation.wanted("type").orElse("file").equals("file");
        }
        return !deviation.attributes().contains(Deviation.EXISTS)
                && deviation.attributes().stream()
                        .allMatch(attribute -> FIXABLE.contains(attribute)
                                && (attribute.equals("content")
                                        || deviation.wanted(attribute).isPresent()));
    }
}
