package holdfast.cli;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps options and commands familiar from ssh, Ansible and Terraform to their holdfast equivalents. */
final class OptionHints {

    private static final String SSH_ARGUMENTS =
            "set SSH options in ~/.ssh/config, or with ansible_ssh_common_args in the inventory";

    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry("-J", "for a jump host, use --proxy-jump; for Ansible's -J, use --ask-vault-pass"),
            Map.entry("-o", "to write a report, use --report FORMAT=FILE; " + SSH_ARGUMENTS),
            Map.entry("--ssh-common-args", SSH_ARGUMENTS),
            Map.entry("--ssh-extra-args", SSH_ARGUMENTS),
            Map.entry("-c", "set the connection type with ansible_connection in the inventory"),
            Map.entry("--connection", "set the connection type with ansible_connection in the inventory"),
            Map.entry("--become-user", "use -b, which always becomes root because the checks require it"),
            Map.entry("--become-method", "use -b, which always runs sudo"),
            Map.entry("-m", "holdfast has no modules; run 'holdfast checks' to list the checks"),
            Map.entry("-a", "holdfast has no modules; run 'holdfast checks' to list the checks"),
            Map.entry("--list", "run 'holdfast inventory list --list' for Ansible-compatible JSON"),
            Map.entry("--list-hosts", "run 'holdfast inventory list' with the same -i and -l"),
            Map.entry("--list-tags", "run 'holdfast checks' to list the checks; -t with an unknown tag lists the tags"),
            Map.entry("--list-tasks", "run 'holdfast checks' to list the checks"),
            Map.entry("--syntax-check", "run 'holdfast validate' to check the project without connecting"),
            Map.entry(
                    "--dry-run",
                    "run 'holdfast fix --check' or 'holdfast maintain --check' to show the plan without changing anything"),
            Map.entry("-auto-approve", "use --yes to skip the confirmation prompt"),
            Map.entry("--auto-approve", "use --yes to skip the confirmation prompt"),
            Map.entry("--force-yes", "use --yes to skip the confirmation prompt"),
            Map.entry("-target", "use -l to select nodes, or --checks to select checks"),
            Map.entry("--target", "use -l to select nodes, or --checks to select checks"),
            Map.entry("--host", "use -l to select hosts, or '-i pve1,' to name one without an inventory"),
            Map.entry("--hosts", "use -l to select hosts, or '-i pve1,' to name one without an inventory"),
            Map.entry("--node", "use -l to select nodes"),
            Map.entry("--nodes", "use -l to select nodes"),
            Map.entry("--json", "use --format json"),
            Map.entry("--html", "use --report html=FILE"),
            Map.entry("--output", "use --report FORMAT=FILE, for example html=fleet.html"),
            Map.entry("--debug", "use -v to show the evidence"));

    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("plan", "fix --check --diff"),
            Map.entry("upgrade", "maintain --upgrade"),
            Map.entry("apply", "fix"),
            Map.entry("harden", "fix"),
            Map.entry("remediate", "fix"),
            Map.entry("destroy", "undo"),
            Map.entry("rollback", "undo"),
            Map.entry("revert", "undo"),
            Map.entry("check", "scan"),
            Map.entry("audit", "scan"),
            Map.entry("run", "scan"),
            Map.entry("ping", "scan"),
            Map.entry("playbook", "fix"),
            Map.entry("lint", "validate"),
            Map.entry("sync", "inventory sync"),
            Map.entry("list", "inventory list"),
            Map.entry("ls", "inventory list"),
            Map.entry("hosts", "inventory list"),
            Map.entry("nodes", "inventory list"),
            Map.entry("discover", "inventory discover"),
            Map.entry("show", "report show"),
            Map.entry("diff", "report diff"),
            Map.entry("log", "history"),
            Map.entry("logs", "history"),
            Map.entry("runs", "history"),
            Map.entry("state", "history"),
            Map.entry("version", "--version"));

    private OptionHints() {}

    /**
     * A suggested replacement for an unknown option.
     *
     * @param text the hint to show
     * @param option the suggested option; empty if the hint suggests something else
     */
    record Hint(String text, Optional<String> option) {}

    static Optional<Hint> option(String name) {
        return Optional.ofNullable(OPTIONS.get(name)).map(text -> {
            Matcher named = NAMED.matcher(text);
            return new Hint(text, named.lookingAt() ? Optional.of(named.group(1)) : Optional.empty());
        });
    }

    private static final Pattern NAMED = Pattern.compile("(?:use )?(--?[a-z][a-z-]*)");

    /** Returns the holdfast command that corresponds to another tool's command. */
    static Optional<String> command(String name) {
        return Optional.ofNullable(COMMANDS.get(name));
    }
}
