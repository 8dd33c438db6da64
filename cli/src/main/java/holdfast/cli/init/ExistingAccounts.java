package holdfast.cli.init;

import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.SudoRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The accounts of a node, for the choice of the administrator account.
 *
 * @param withSudoPassword those that sudo prompts for a password, or whose rules are unknown
 */
record ExistingAccounts(Set<String> names, Set<String> withSudoPassword) {

    static final ExistingAccounts NONE = new ExistingAccounts(Set.of(), Set.of());

    static ExistingAccounts of(Accounts accounts) {
        Set<String> names = accounts.all().stream().map(Account::name).collect(Collectors.toSet());
        return new ExistingAccounts(
                names,
                Stream.concat(
                                names.stream()
                                        .filter(name ->
                                                needsPassword(accounts.sudo().of(name))),
                                accounts.withUnknownRules().stream())
                        .collect(Collectors.toSet()));
    }

    /** sudo applies the last matching rule, so one for all commands replaces those before it. */
    static boolean needsPassword(List<SudoRules.Rule> rules) {
        return rules.reversed().stream()
                .filter(rule -> rule.passwordOf().isPresent()
                        || (rule.isRootShell() && rule.program().equals("ALL")))
                .findFirst()
                .flatMap(SudoRules.Rule::passwordOf)
                .isPresent();
    }

    /** Says where this account would lose its sudo password; empty if nowhere. */
    static Optional<String> passwordLoss(Survey found, String name) {
        List<String> hosts = found.nodes().stream()
                .filter(node -> node.clients().accounts().withSudoPassword().contains(name))
                .map(node -> node.place().host().name())
                .toList();
        return hosts.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s exists on %s. As the administrator account, it would no longer need a password for sudo."
                                .formatted(name, Plural.list(hosts, 3)));
    }

    /** Returns a name for a separate account that neither a node nor the policy has. */
    static String separate(Survey found, String name, List<String> taken) {
        return Stream.concat(
                        Stream.of(name + "-admin"),
                        Stream.iterate(1, i -> i + 1).map(i -> "pveadmin" + i))
                .filter(other -> Names.isLinuxUser(other) && !taken.contains(other))
                .filter(other -> found.nodes().stream()
                        .noneMatch(node -> node.clients().accounts().names().contains(other)))
                .findFirst()
                .orElseThrow();
    }
}
