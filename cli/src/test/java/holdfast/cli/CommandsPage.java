package holdfast.cli;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Renders the command reference from the commands' help, with each group of shared options described once. */
final class CommandsPage {

    /** An option with its wrapped description. */
    private static final Pattern OPTION = Pattern.compile("(?m)^  (?:-\\w, | {4})--(\\S[\\w-]*).*\n(?: {8}.*\n)*");

    private static final Pattern EMPTY_HEADING = Pattern.compile("\n[A-Z][a-z ]+:\n(?! )");

    /** The exit codes have their own page, each subcommand has its own section, and the guides have the examples. */
    private static final Pattern OMITTED = Pattern.compile("(?m)^(?:Exit codes|Examples|Commands):\n(?: .*\n)+");

    private record Group(String title, List<String> options) {

        static Group of(String help, String title, String names) {
            List<String> wanted = List.of(names.split(" "));
            List<String> options = OPTION.matcher(help)
                    .results()
                    .filter(option -> wanted.contains(option.group(1)))
                    .map(MatchResult::group)
                    .toList();
            if (options.size() != wanted.size()) {
                throw new IllegalArgumentException("the help lacks one of these options: " + names);
            }
            return new Group(title, options);
        }

        /** Compares without white space, because each command wraps its help at another column. */
        boolean has(String option) {
            String text = option.replaceAll("\\s", "");
            return options.stream().anyMatch(own -> own.replaceAll("\\s", "").equals(text));
        }

        String link() {
            return "[%s](#%s)".formatted(title, title.toLowerCase(Locale.ROOT).replace(' ', '-'));
        }

        String section() {
            return "\n### %s\n\n```\n%s```\n".formatted(title, String.join("", options));
        }
    }

    private CommandsPage() {}

    /** Returns the page for these commands and their help, in the order of the map. */
    static String render(Map<String, String> helps) {
        List<Group> groups = groups(helps);
        StringBuilder page = new StringBuilder("""
                <!-- Generated from the commands' help: edit that, then run the tests with -Dgolden.write=true. -->
                # Commands

                Each command lists its own options, and links to the groups of [shared options](#shared-options) that it takes.
                `holdfast COMMAND --help-all` prints both, with examples and the command's [exit codes](exit-codes.md).
                The packages also have a man page for each command.
                """);
        helps.forEach((command, help) -> page.append(section(command, help, groups)));
        return page + "\n## Shared options\n"
                + groups.stream().map(Group::section).collect(joining());
    }

    /** Returns the parts of a command's help that belong on the page. */
    static String published(String help) {
        return OMITTED.matcher(help).replaceAll("").replaceAll("\n{3,}", "\n\n").strip() + "\n";
    }

    private static String helpOf(Map<String, String> helps, String command) {
        return Objects.requireNonNull(helps.get("holdfast " + command));
    }

    private static List<Group> groups(Map<String, String> helps) {
        String scan = helpOf(helps, "scan");
        String fix = helpOf(helps, "fix");
        return List.of(
                Group.of(scan, "Inventory and policy", "inventory limit extra-vars policy strict"),
                Group.of(scan, "Ansible", "vault-pass-file vault-id ask-vault-pass ansible-config no-ansible-config"),
                Group.of(scan, "Frameworks", "framework"),
                Group.of(scan, "Check selection", "checks tags skip-tags"),
                Group.of(scan, "Check files", "checks-dir"),
                Group.of(
                        scan,
                        "Connection",
                        "user port become ask-become-pass ask-pass key-file ssh-config proxy-jump host-keys timeout time-factor"),
                Group.of(scan, "Parallelism", "forks"),
                Group.of(scan, "History", "store"),
                Group.of(scan, "Results", "format report fail-on verbose all series"),
                Group.of(scan, "Report heading", "title organisation"),
                Group.of(
                        scan,
                        "Notifications",
                        "notify notify-on notify-smtp notify-password notify-from notify-secret notify-ca"),
                Group.of(scan, "Vulnerability data", "data download vulnerability-download download-url"),
                Group.of(scan, "Baseline file", "baseline propose-baseline"),
                Group.of(fix, "Dry run", "check"),
                Group.of(fix, "Confirmation", "yes"),
                Group.of(fix, "Rollout", "serial max-fail confirm-timeout ignore-quorum console-only"),
                Group.of(helpOf(helps, "policy set"), "Policy scope", "cluster group host"),
                Group.of(helpOf(helps, "token create"), "Token secret", "secret-file secret-dir secret-command"),
                Group.of(helpOf(helps, "status"), "Format", "format"),
                Group.of(helpOf(helps, "report show"), "Output file", "output force"),
                Group.of(scan, "Terminal", "quiet"),
                Group.of(scan, "All commands", "no-color help version"));
    }

    /** A command takes a group only if it has all of its options, with the same descriptions. */
    private static String section(String command, String help, List<Group> groups) {
        String own = published(help);
        List<String> options =
                OPTION.matcher(own).results().map(MatchResult::group).toList();
        List<String> links = new ArrayList<>();
        for (Group group : groups) {
            List<String> shared = options.stream().filter(group::has).toList();
            if (shared.size() == group.options().size()) {
                links.add(group.link());
                for (String option : shared) {
                    own = own.replace(option, "");
                }
            }
        }
        return "\n## %s\n\n```\n%s```\n\nShared options: %s.\n"
                .formatted(command, EMPTY_HEADING.matcher(own).replaceAll(""), String.join(", ", links));
    }
}
