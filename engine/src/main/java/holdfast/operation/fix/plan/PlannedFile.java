package holdfast.operation.fix.plan;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import holdfast.base.text.Digests;
import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.WithdrawnContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A file that a fix replaces, with its content at each stage. The diff is generated from the same content that is
 * written.
 *
 * @param path the path on the node, with symbolic links resolved
 * @param named the path that the check uses; differs for a symbolic link
 * @param before the content at planning time; empty if the file did not exist or if {@code keptOnNode}
 * @param staged the content before anything may take effect
 * @param after the final content; empty if the file is removed or a command creates it
 * @param beforeDigest the SHA-256 at planning time; {@code absent} if the file did not exist
 * @param mode the octal mode for a new file
 * @param keptOnNode whether the content never leaves the node: a command replaces it, and the only backup is on the
 *     node
 * @param disclosure the lines that the diff shows with their values
 */
public record PlannedFile(
        String path,
        String named,
        Optional<String> before,
        Optional<String> staged,
        Optional<String> after,
        String beforeDigest,
        String mode,
        boolean keptOnNode,
        Disclosure disclosure) {

    /** The digest that a node reports for a missing file. */
    public static final String ABSENT = "absent";

    /** pmxcfs refuses larger files with EFBIG (pve-cluster, memdb.h). */
    public static final int LIMIT = 1024 * 1024;

    /** The URLs in these files can contain credentials, also in their paths. */
    private static final Pattern WITH_URLS = Pattern.compile("/etc/apt/.*|/etc/pve/datacenter\\.cfg");

    private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^/\\s]*@");

    private static final String NO_NEWLINE = "   (no newline at end of file)";

    /** Plans an edit, whose diff shows the values of the lines that it changes. */
    public PlannedFile(
            String path,
            String named,
            Optional<String> before,
            Optional<String> staged,
            Optional<String> after,
            String beforeDigest,
            String mode,
            boolean keptOnNode) {
        this(
                path,
                named,
                before,
                staged,
                after,
                beforeDigest,
                mode,
                keptOnNode,
                Disclosure.ofEdit(named, before, after));
    }

    public PlannedFile disclosing(Disclosure lines) {
        return new PlannedFile(path, named, before, staged, after, beforeDigest, mode, keptOnNode, lines);
    }

    /** An undo shows no value that the plan of the undone change has hidden. */
    public PlannedFile undoing(Entry.FileChange change) {
        return disclosing(Disclosure.ofUndo(change.diff(), before, after));
    }

    /** Whether the file is on the cluster file system, which has no per-file owners or modes. */
    public boolean onClusterFileSystem() {
        return path.startsWith("/etc/pve/");
    }

    /** Whether it configures sshd or the firewall. */
    public boolean decidesAccess() {
        return JournaledAccessRules.SSHD_OR_FIREWALL_FILE.matcher(named).matches();
    }

    public PlannedFile endingAs(String text) {
        return new PlannedFile(
                path, named, before, Optional.of(text), Optional.of(text), beforeDigest, mode, keptOnNode, disclosure);
    }

    /** Whether it is written before the validation. */
    public boolean writtenFirst() {
        return !keptOnNode && !staged.equals(before);
    }

    /** Whether the file takes effect as soon as it is written. */
    public boolean live() {
        return !keptOnNode && !after.equals(staged);
    }

    /** Whether there is anything to write. */
    public boolean changes() {
        return writtenFirst() || live();
    }

    /** Whether a rollback restores it: withdrawn content stays replaced. */
    public boolean restorable() {
        return WithdrawnContent.in(before).isEmpty();
    }

    /** Returns the lock directory that Proxmox VE uses for the file (pve-cluster, cfs_lock); empty if there is none. */
    public String clusterLock() {
        if (path.equals("/etc/pve/firewall/cluster.fw")) {
            return "firewall-cluster";
        }
        String host = path.replaceFirst("^/etc/pve/nodes/([A-Za-z0-9-]{1,63})/host\\.fw$", "firewall-host-$1");
        return host.equals(path) ? "" : host;
    }

    /** The SHA-256 of a text, as {@code sha256sum} prints it; {@link #ABSENT} for none. */
    public static String digest(Optional<String> text) {
        return text.map(Digests::sha256).orElse(ABSENT);
    }

    /**
     * The unified diff as {@code diff -u} prints it; empty when nothing changes. It appears in reports, so it omits the
     * values that are not disclosed, the credentials in URLs, and the unchanged lines of files that typically have them.
     */
    public List<String> diff() {
        return keptOnNode ? List.of() : diff(named, before, after, disclosure);
    }

    /** Compares two versions of a node's file. */
    public static List<String> diff(
            String name, Optional<String> before, Optional<String> after, Disclosure disclosure) {
        UnaryOperator<String> view = disclosure.view(name, before, after);
        List<String> shown = new ArrayList<>();
        for (String line : unified(name, before, after)) {
            boolean isHeader = shown.size() < 2 || line.startsWith("@@");
            if (isHeader) {
                shown.add(line);
            } else {
                String text = withoutMark(line.substring(1));
                String mark = line.substring(1 + text.length());
                shown.add(withoutCredentials(line.charAt(0) + view.apply(text) + mark));
            }
        }
        return List.copyOf(shown);
    }

    /** Compares two versions of one of the project's files. */
    public static List<String> diff(String name, Optional<String> before, Optional<String> after) {
        return unified(name, before, after).stream()
                .map(PlannedFile::withoutCredentials)
                .toList();
    }

    /** Returns a line of a diff without the mark of a missing final newline. */
    static String withoutMark(String line) {
        return line.endsWith(NO_NEWLINE) ? line.substring(0, line.length() - NO_NEWLINE.length()) : line;
    }

    private static String withoutCredentials(String line) {
        return USER_INFO.matcher(line).replaceAll("***@");
    }

    private static List<String> unified(String name, Optional<String> before, Optional<String> after) {
        if (before.equals(after)) {
            return List.of();
        }
        List<String> old = lines(before);
        String from = before.isPresent() ? name : "/dev/null";
        String to = after.isPresent() ? name : "/dev/null";
        int context = WITH_URLS.matcher(name).matches() ? 0 : 3;
        List<String> diff =
                UnifiedDiffUtils.generateUnifiedDiff(from, to, old, DiffUtils.diff(old, lines(after)), context);
        // Creating or removing an empty file is a change with no lines to show.
        return diff.isEmpty() ? List.of("--- " + from, "+++ " + to) : diff;
    }

    private static List<String> lines(Optional<String> text) {
        if (text.isEmpty() || text.get().isEmpty()) {
            return List.of();
        }
        String content = text.get();
        boolean ended = content.endsWith("\n");
        List<String> lines = List.of((ended ? content.substring(0, content.length() - 1) : content).split("\n", -1));
        if (ended) {
            return lines;
        }
        // Mark a missing final newline, as diff(1) does.
        return java.util.stream.Stream.concat(
                        lines.stream().limit(lines.size() - 1L),
                        java.util.stream.Stream.of(lines.get(lines.size() - 1) + NO_NEWLINE))
                .toList();
    }

    Entry.FileChange entry() {
        boolean existed = !beforeDigest.equals(ABSENT);
        return new Entry.FileChange(
                named,
                before.map(PlannedFile::base64),
                after.map(PlannedFile::base64),
                existed,
                keptOnNode || after.isPresent(),
                existed ? Optional.of(beforeDigest) : Optional.empty(),
                after.map(text -> digest(Optional.of(text))),
                live(),
                keptOnNode,
                String.join("\n", diff()));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
