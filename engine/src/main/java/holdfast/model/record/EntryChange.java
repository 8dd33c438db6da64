package holdfast.model.record;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Recipient;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.PolicyKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A change of a file has set up or ended one entry. It is derived from the lines that fixes write, in the same way for a
 * recorded run and for a new plan. {@code runs.pl} selects these lines from the records.
 *
 * @param path empty for a key, which is recorded by its account
 */
public record EntryChange(String path, GuardedEntry entry, boolean hasEnded) {

    /** Stands for the file itself among its lines. */
    private static final String EXISTS = "exists";

    private static final Pattern ADMIN_NETWORK = Pattern.compile("(\\S+)\\s*#\\s*holdfast: admin network");
    private static final Pattern RULE = Pattern.compile("IN ACCEPT [^#]*#\\s*holdfast: policy");
    private static final Pattern LOGIN = Pattern.compile(
            "Match User (?<user>[\\w.@$-]{1,64}) Address (?<from>\\S+) \\w+ (?<value>yes|prohibit-password).*");
    private static final Pattern BACKUP_SETTING = Pattern.compile("(?<name>to|recipients)='(?<value>[^']*)'");

    /** Compares two contents of a file, each of which is empty if the file does not exist. */
    public static List<EntryChange> ofFile(String path, Optional<String> before, Optional<String> after) {
        return ofLines(path, lines(before), lines(after));
    }

    /** The first setting of a Match block is joined to its criteria. */
    private static List<String> lines(Optional<String> content) {
        return content.stream()
                .flatMap(text -> Stream.concat(
                        Stream.of(EXISTS),
                        text.replaceAll("(?m)^(Match .*)\n[ \t]+", "$1 ").lines()))
                .toList();
    }

    /** Compares the lines that a file had before and after a change. */
    public static List<EntryChange> ofLines(String path, Collection<String> before, Collection<String> after) {
        Set<GuardedEntry> old = entries(path, before);
        Set<GuardedEntry> now = entries(path, after);
        List<EntryChange> changes = new ArrayList<>();
        for (GuardedEntry entry : old) {
            if (!now.remove(entry)) {
                changes.add(new EntryChange(path, entry, /* hasEnded= */ true));
            }
        }
        now.forEach(entry -> changes.add(new EntryChange(path, entry, /* hasEnded= */ false)));
        return changes;
    }

    private static Set<GuardedEntry> entries(String path, Collection<String> lines) {
        String file = path.substring(path.lastIndexOf('/') + 1);
        Set<GuardedEntry> entries = new LinkedHashSet<>();
        lines.forEach(line -> entries(file, line.strip()).forEach(entries::add));
        return entries;
    }

    /** Nodes have these files and lines from every release, so none may be dropped here. */
    private static Stream<GuardedEntry> entries(String file, String line) {
        return switch (file) {
            case "cluster.fw", "host.fw" -> Stream.concat(adminNetwork(line).stream(), service(line).stream());
            case "00-holdfast-root-login.conf" ->
                line.equals("PermitRootLogin no") ? Stream.of(GuardedEntry.CLOSED_ROOT) : logins(line);
            case "00-holdfast-password-authentication.conf" ->
                line.equals("PasswordAuthentication no") ? Stream.of(GuardedEntry.NO_PASSWORDS) : logins(line);
            case "backup.sh" -> backup(line);
            case "zz-holdfast.local" -> Stream.of(GuardedEntry.FAIL2BAN).filter(_ -> line.equals(EXISTS));
            case "00-holdfast-forward.conf" ->
                Stream.of(GuardedEntry.FORWARDING).filter(_ -> line.equals(EXISTS));
            default -> Stream.empty();
        };
    }

    private static Optional<GuardedEntry> adminNetwork(String line) {
        Matcher entry = ADMIN_NETWORK.matcher(line);
        return entry.matches()
                ? Cidr.parse(entry.group(1))
                        .map(network -> new GuardedEntry(PolicyKeys.FIREWALL_ADMIN_NETWORKS, network))
                : Optional.empty();
    }

    /** Proxmox VE reorders a rule's parameters when it saves the file. */
    private static Optional<GuardedEntry> service(String line) {
        Optional<String> protocol = parameter(line, "p(?:roto)?", "[a-z0-9-]{1,20}");
        if (!RULE.matcher(line).matches() || protocol.isEmpty()) {
            return Optional.empty();
        }
        List<String> ports =
                parameter(line, "dport", "\\d{1,5}(?::\\d{1,5})?").stream().toList();
        return parameter(line, "source", "\\S+")
                .flatMap(Cidr::parse)
                .map(source -> GuardedEntry.ofService(protocol.get(), ports, source));
    }

    private static Optional<String> parameter(String rule, String name, String syntax) {
        Matcher value = Pattern.compile(" --?%s (%s) ".formatted(name, syntax)).matcher(rule);
        return value.find() ? Optional.of(value.group(1)) : Optional.empty();
    }

    private static Stream<GuardedEntry> logins(String line) {
        Matcher block = LOGIN.matcher(line);
        if (!block.matches()) {
            return Stream.empty();
        }
        boolean isPassword = block.group("value").equals("yes");
        return Stream.of(block.group("from").split(","))
                .flatMap(source -> Cidr.parse(source).stream())
                .map(source -> isPassword
                        ? new GuardedEntry(
                                PolicyKeys.SSHD_PASSWORD_LOGINS,
                                new LoginExceptions.Password(block.group("user"), List.of(source)))
                        : new GuardedEntry(PolicyKeys.SSHD_ROOT_LOGIN_FROM, source));
    }

    private static Stream<GuardedEntry> backup(String line) {
        Matcher setting = BACKUP_SETTING.matcher(line);
        if (!setting.matches()) {
            return Stream.empty();
        }
        String value = setting.group("value");
        return setting.group("name").equals("to")
                ? BackupTarget.parse(value).map(to -> new GuardedEntry(PolicyKeys.BACKUP_TO, to.text())).stream()
                : Stream.of(value.split(" "))
                        .flatMap(word -> Recipient.parse(word).stream())
                        .map(recipient -> new GuardedEntry(PolicyKeys.BACKUP_RECIPIENTS, recipient));
    }
}
