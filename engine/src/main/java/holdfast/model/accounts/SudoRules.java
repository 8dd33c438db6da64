package holdfast.model.accounts;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.DashIfEmpty;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The output of {@code sudo -l -U} for every account. It is read once a day, and when its inputs change.
 *
 * @param listed the accounts for which sudo returned a listing
 */
public record SudoRules(Set<String> listed, List<Rule> rules) {

    private static final PerlScript SCRIPT = PerlScript.beside(SudoRules.class, "sudo.pl");
    private static final String HARMLESS = ScriptFile.beside(SudoRules.class, "harmless-commands.txt");

    private static final CacheMode DAILY =
            new CacheMode.Daily(output -> Sections.parse(output).text("failed").equals(Reading.known("")));

    public enum Kind {
        /** All commands, or a shell. */
        SHELL,
        /** Any other command that is not known to be harmless. */
        COMMAND,
        HARMLESS,
        /** From an unchanged file of a Debian or Proxmox package. */
        PACKAGED,
        /** Listed in {@code host.accepted_sudo_commands}. */
        ACCEPTED,
        UNRECOGNIZED
    }

    /**
     * One command that a user may run.
     *
     * @param targets the users that it may run as; {@code *} for all but root
     * @param passwordOf the user whose password sudo prompts for
     * @param program without its arguments, which stay on the node
     */
    public record Rule(
            String user,
            List<String> targets,
            @DashIfEmpty Optional<String> passwordOf,
            Kind kind,
            @FieldSyntax(".*") String program) {
        public Rule {
            targets = targets.stream().distinct().toList();
        }

        /** Whether it counts as full control of its target users. */
        public boolean givesControl() {
            return kind == Kind.SHELL || kind == Kind.COMMAND;
        }

        public boolean isRootShell() {
            return kind == Kind.SHELL && targets.contains("root");
        }
    }

    public SudoRules {
        listed = Set.copyOf(listed);
        rules = List.copyOf(rules);
    }

    static Probe<SudoRules> probe(List<String> users, List<String> accepted) {
        String[] arguments = Stream.concat(Stream.of(HARMLESS, String.join("\n", accepted)), users.stream())
                .toArray(String[]::new);
        return Probe.recalling(
                Probe.any(
                                "accounts.sudo",
                                Perl.command(SCRIPT, arguments),
                                Duration.ofSeconds(60),
                                output -> output.ok()
                                        ? parse(Sections.parse(output.stdout()).finished())
                                        : Reading.unknown(
                                                "the sudo rules could not be read: %s", output.errorMessage()))
                        .withSources("sudo rules: `/etc/sudoers` with its includes, `sudo -l -U` and `cvtsudoers`"),
                DAILY);
    }

    private static Reading<SudoRules> parse(Sections sections) {
        return sections.text("answered")
                .then(listed -> sections.text("rules")
                        .map(rules -> new SudoRules(
                                Set.copyOf(Accounts.words(listed)),
                                RowFormat.tabs(Rule.class).all(rules, "invalid sudo rule line: %s"))));
    }

    public List<Rule> of(String user) {
        return rules.stream().filter(rule -> rule.user().equals(user)).toList();
    }

    /** Whether sudo listed the account's rules, and all of them were recognized. */
    public boolean isKnown(Account account) {
        return account.isRoot()
                || (listed.contains(account.name())
                        && of(account.name()).stream().noneMatch(rule -> rule.kind() == Kind.UNRECOGNIZED));
    }
}
