package holdfast.checks.sshd;

import holdfast.model.fact.Deviation;
import holdfast.model.fact.ValueType;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sets an sshd keyword in the drop-in that all check files share. */
final class KeywordFix {

    /** Sorts after the drop-ins of the built-in checks, so that it never overrides the policy. */
    static final String DROP_IN = DropInFix.DIRECTORY + "01-holdfast-checks.conf";

    /** For these, OpenSSH 9.2 and 10.0 use the last value, contrary to sshd_config(5). */
    static final Set<String> LAST_VALUE_WINS = Set.of("maxstartups", "persourcemaxstartups", "fingerprinthash");

    private static final Set<String> ALGORITHMS = Set.of("ciphers", "macs", "kexalgorithms", "hostkeyalgorithms");

    /** A pattern for keywords, and one for those of their values that keep logins working. */
    private record Fixable(String keywords, String values) {}

    private static final String ANY_WORD = "[a-z-]+";

    /** Lists that accumulate are missing, because a drop-in cannot set them. */
    private static final List<Fixable> FIXABLE = List.of(
            new Fixable("(hostbased|gssapi|kerberos|password|kbdinteractive)authentication", ANY_WORD),
            new Fixable("permit(emptypasswords|userenvironment|userrc|tunnel|tty)", ANY_WORD),
            new Fixable("ignore(rhosts|userknownhosts)|gssapi(cleanupcredentials|keyexchange)", ANY_WORD),
            new Fixable("(allow(agent|tcp|streamlocal)|disable|x11)forwarding|x11uselocalhost|gatewayports", ANY_WORD),
            new Fixable("print(motd|lastlog)|compression|usedns|tcpkeepalive|strictmodes|debianbanner", ANY_WORD),
            new Fixable("usepam|pubkeyauthentication", "yes"),
            new Fixable("permitrootlogin", "yes|prohibit-password"),
            new Fixable("logingracetime|clientalive(interval|countmax)", "\\d{1,9}"),
            new Fixable(
                    "max(authtries|sessions|startups)|persourcemaxstartups|unusedconnectiontimeout",
                    "[1-9]\\d{0,8}(:\\d{1,9}){0,2}"),
            new Fixable("loglevel|syslogfacility|fingerprinthash", "[A-Z0-9]+"),
            new Fixable("banner", "none|/[\\w./-]+"),
            new Fixable(String.join("|", ALGORITHMS), "\\w[\\w@.,-]*"));

    private static final String STARTUPS = "\\d{1,9}:\\d{1,9}:\\d{1,9}";

    /** The values that members need from each other. */
    private static final Map<String, String> IN_CLUSTER = Map.of(
            "allowtcpforwarding", "yes|local",
            "allowstreamlocalforwarding", "yes|local",
            "disableforwarding", "no",
            "permittty", "yes");

    private KeywordFix() {}

    /**
     * Returns the steps or a refusal.
     *
     * @param name the keyword as the check spells it
     * @param causes the lines that set the values that deviate
     */
    static Remedy remedy(Sshd sshd, String name, Deviation deviation, List<ConfigLines.Line> causes) {
        String keyword = SshdKeyword.of(name);
        String manually = "change %s manually while a root session stays open".formatted(name);
        Optional<String> wanted = wanted(deviation, keyword);
        if (wanted.isEmpty()) {
            return Remedy.refused("the check gives no value to set %s to".formatted(name), manually);
        }
        String value = wanted.get();
        if (keyword.equals("permitrootlogin") && !isFixable(keyword, value)) {
            return Remedy.refused(
                    "Proxmox VE needs root logins between cluster members for migration, replication and shells",
                    "use the check sshd.root-login, which keeps them working");
        }
        if (breaksCluster(sshd, keyword, value)) {
            return Remedy.refused(
                    "%s %s would break migration tunnels or consoles between cluster members".formatted(name, value),
                    "set it in a Match block that excludes the members, or waive the check");
        }
        if (!isFixable(keyword, value)) {
            return Remedy.refused(
                    "'%s %s' is not known to keep the logins of administrators and cluster members working"
                            .formatted(name, value),
                    manually);
        }
        if (keyword.equals("maxstartups") && !causes.isEmpty() && loosensStartups(value, deviation)) {
            return Remedy.refused(
                    "'%s %s' would loosen one of the node's three limits".formatted(name, value), manually);
        }
        Optional<Remedy> refusal = DropInFix.refusal(sshd, DROP_IN, List.of());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        for (ConfigLines.Line cause : causes) {
            Optional<Remedy> prevailing = refusalIfLinePrevails(name, cause);
            if (prevailing.isPresent()) {
                return prevailing.get();
            }
        }
        return withOverriddenLine(steps(sshd, name, value, deviation), name, causes);
    }

    private static Remedy.Steps steps(Sshd sshd, String name, String value, Deviation deviation) {
        String keyword = SshdKeyword.of(name);
        Edit edit = new SetKeyword(name, value, removedAlgorithms(deviation, keyword, value));
        List<String> spellings = List.of(SshdKeyword.withFormerName(keyword).split("\\|", -1));
        return DropInFix.steps(sshd, new Change.EditFile(DROP_IN, edit, /* live= */ false), spellings);
    }

    /** The administrator's line stays in its file, where it would mislead. */
    private static Remedy withOverriddenLine(Remedy.Steps steps, String name, List<ConfigLines.Line> causes) {
        return causes.stream()
                .filter(line -> !line.file().equals(DROP_IN))
                .findFirst()
                .map(line -> steps.noting("'%s %s' in %s will no longer take effect", name, line.value(), line.place()))
                .orElse(steps);
    }

    /** Returns the value in sshd's syntax, if the check gives a value for every attribute that deviates. */
    private static Optional<String> wanted(Deviation deviation, String keyword) {
        String given =
                deviation.wanted("value").or(() -> deviation.wanted("words")).orElse("");
        if (given.isEmpty() || !deviation.wanted().keySet().containsAll(deviation.attributes())) {
            return Optional.empty();
        }
        String value = ALGORITHMS.contains(keyword) ? String.join(",", ValueType.words(given)) : given;
        return Optional.of(value.equals(ValueType.UNLIMITED) ? "0" : value);
    }

    /** Compares two values of the form START:RATE:FULL. A higher rate of dropped connections is stricter. */
    private static boolean loosensStartups(String wanted, Deviation deviation) {
        String found = deviation
                .found()
                .flatMap(item -> item.value("value").toOptional())
                .orElse("");
        if (!wanted.matches(STARTUPS) || !found.matches(STARTUPS)) {
            return false;
        }
        Startups next = Startups.parse(wanted);
        Startups present = Startups.parse(found);
        return next.start() > present.start() || next.rate() < present.rate() || next.full() > present.full();
    }

    private record Startups(int start, int rate, int full) {
        static Startups parse(String value) {
            String[] parts = value.split(":", -1);
            return new Startups(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
        }
    }

    private static boolean isFixable(String keyword, String value) {
        return FIXABLE.stream()
                .anyMatch(fixable -> keyword.matches(fixable.keywords()) && value.matches(fixable.values()));
    }

    private static boolean breaksCluster(Sshd sshd, String keyword, String value) {
        boolean mayBeMember = sshd.missingPeers().isPresent() || sshd.hasPeers();
        return mayBeMember && !value.matches(IN_CLUSTER.getOrDefault(keyword, ".*"));
    }

    private static Optional<Remedy> refusalIfLinePrevails(String name, ConfigLines.Line line) {
        if (line.isInMatchBlock()) {
            return Optional.of(Remedy.refused(
                    "%s in %s is in the block 'Match %s', which a drop-in file does not override"
                            .formatted(name, line.place(), line.match()),
                    "edit that line manually"));
        }
        if (LAST_VALUE_WINS.contains(SshdKeyword.of(name)) && !line.file().equals(DROP_IN)) {
            return Optional.of(Remedy.refused(
                    "%s is set in %s, and a drop-in file cannot reliably override it, because sshd uses the last value of this keyword"
                            .formatted(name, line.place()),
                    Advice.of("change or remove that line, then reload sshd").loading(Service.SSHD.reload())));
        }
        if (!line.isReadBefore(DROP_IN)) {
            return Optional.empty();
        }
        String advice = line.file().startsWith(DropInFix.DIRECTORY + "00-holdfast-")
                ? "a built-in check wrote that file: make the policy and this check agree"
                : "change or remove that line";
        return Optional.of(Remedy.refused(
                "%s in %s is read before %s, and sshd uses the first value".formatted(name, line.place(), DROP_IN),
                advice));
    }

    /** The algorithms that the fix removes, if it does nothing else. */
    private static List<String> removedAlgorithms(Deviation deviation, String keyword, String value) {
        if (!ALGORITHMS.contains(keyword)
                || deviation.found().isEmpty()
                || !(deviation.found().get().value("words") instanceof Reading.Known(var found))) {
            return List.of();
        }
        List<String> kept = ValueType.words(value);
        List<String> before = ValueType.words(found);
        return before.containsAll(kept)
                ? before.stream().filter(word -> !kept.contains(word)).toList()
                : List.of();
    }

    /**
     * Sets one keyword.
     *
     * @param removed if the file already has the keyword, only these words are removed, so that several checks can each
     *     shorten the same list; empty to replace the value
     */
    record SetKeyword(String name, String value, List<String> removed) implements Edit {

        SetKeyword {
            removed = List.copyOf(removed);
        }

        @Override
        public String apply(Optional<String> current) throws EditException {
            List<String> lines = new ArrayList<>(
                    current.orElse("# Written by holdfast.").lines().toList());
            if (lines.stream().anyMatch(line -> line.matches("(?i)\\s*match\\b.*"))) {
                throw new EditException("it has a Match block: move that block to another file");
            }
            for (int i = 0; i < lines.size(); i++) {
                String[] words = lines.get(i).strip().split("[\\s=]+", 2);
                if (words.length == 2 && SshdKeyword.of(words[0]).equals(SshdKeyword.of(name))) {
                    lines.set(i, name + " " + valueReplacing(words[1]));
                    return String.join("\n", lines) + "\n";
                }
            }
            lines.add(name + " " + value);
            return String.join("\n", lines) + "\n";
        }

        private String valueReplacing(String present) {
            boolean modifiesDefaultList = present.matches("[-+^].*");
            if (removed.isEmpty() || modifiesDefaultList) {
                return value;
            }
            List<String> remaining = new ArrayList<>(ValueType.words(present));
            remaining.removeAll(removed);
            return String.join(",", remaining);
        }

        @Override
        public String purpose() {
            return "set '%s %s'".formatted(name, value);
        }
    }
}
