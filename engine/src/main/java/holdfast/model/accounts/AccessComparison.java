package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.accounts.AccessRule.Layer;
import holdfast.model.policy.PolicyEntry;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives what a change ends, keeps and grants on one node, for a fix and for an undo.
 *
 * @param change the part of one target
 * @param run the parts of all targets, because a cluster's change and a node's affect the same clients
 */
public record AccessComparison(String node, AccessEffect change, AccessEffect run, NodeUse use, SshFilter filter) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_USER_LENGTH = 400;

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_KEY_LENGTH = 80;

    private static final int SHOWN = 20;

    public AccessComparison within(AccessEffect all) {
        return new AccessComparison(node, change, all, use, filter);
    }

    /** Returns a copy that does not mistake the login of the operator's session for that of a tool. */
    public AccessComparison withOperator(RecentClient login) {
        return new AccessComparison(node, change, run, use.withOperator(login), filter);
    }

    /**
     * Returns the losses, those in use first.
     *
     * @param followsPolicy false for an undo, which no policy entry changes
     */
    public List<PlannedLoss> ends(boolean followsPolicy) {
        List<RecentClient> ended = present().filter(change::ends).toList();
        List<RecentClient> others = ended.stream()
                .filter(client -> !use.isOwn(client) && !use.isSetupLogin(client) && !use.isOperator(client))
                .toList();
        List<PlannedLoss> losses = new ArrayList<>();
        ended.stream()
                .filter(use::isOperator)
                .forEach(client -> losses.add(new PlannedLoss(
                        "your own login on %s: %s".formatted(node, describe(client)),
                        List.of(client.id()),
                        /* isOwn= */ false,
                        /* isUrgent= */ true)));
        blockedSessions().forEach(open -> losses.add(sessionLoss(open)));
        others.stream()
                .limit(SHOWN)
                .forEach(client -> losses.add(inUse(describe(client), List.of(client))
                        .keptBy(
                                followsPolicy && !client.mayBeScanner()
                                        ? KeptAccess.of(client, run.ending(client))
                                        : List.of())));
        if (others.size() > SHOWN) {
            List<RecentClient> rest = others.subList(SHOWN, others.size());
            losses.add(inUse(
                    "further clients at "
                            + Plural.list(
                                    rest.stream()
                                            .map(client -> client.from().shortest())
                                            .distinct()
                                            .toList(),
                                    200),
                    rest));
        }
        losses.addAll(general(
                rule -> change.isItemized() && rule.layer() == Layer.FIREWALL ? SourceAddresses.NONE : rule.lost(),
                followsPolicy));
        if (restricts() && change.has(Layer.FIREWALL) && !use.hasConnections()) {
            losses.add(new PlannedLoss(
                    "the open connections or the API log of %s could not be read, so further clients may lose access"
                            .formatted(node),
                    List.of("unknown clients of " + node),
                    /* isOwn= */ false,
                    /* isUrgent= */ true));
        }
        ended.stream()
                .filter(use::isSetupLogin)
                .forEach(client -> losses.add(new PlannedLoss(
                        "on %s: %s, which holdfast no longer needs".formatted(node, describe(client)),
                        List.of(client.id()),
                        /* isOwn= */ false,
                        /* isUrgent= */ false)));
        ended.stream()
                .filter(use::isOwn)
                .forEach(client -> losses.add(new PlannedLoss(
                        "holdfast's own login as %s from %s, which this run replaces"
                                .formatted(client.path().user(), client.from().shortest()),
                        List.of(client.id()),
                        /* isOwn= */ true,
                        /* isUrgent= */ false)));
        return losses;
    }

    /** Returns the open SSH and web sessions whose addresses the firewall would block. */
    public List<RecentClient> blockedSessions() {
        return use.sessions().stream().filter(change::ends).toList();
    }

    /** A saved plan does not compare this line, because sessions come and go. Its login has a line with the advice. */
    private PlannedLoss sessionLoss(RecentClient open) {
        String address = open.from().shortest();
        String text = "open on %s: %s session from %s, whose address the firewall would block"
                .formatted(node, open.path().service().equals(AccessPath.SSH) ? "an SSH" : "a web or API", address);
        return new PlannedLoss(text, List.of(), /* isOwn= */ false, /* isUrgent= */ true);
    }

    private PlannedLoss inUse(String text, List<RecentClient> clients) {
        return new PlannedLoss(
                "in use on %s: %s".formatted(node, text),
                clients.stream().map(RecentClient::id).toList(),
                /* isOwn= */ false,
                /* isUrgent= */ true);
    }

    /** An opening to all addresses includes those that had access, which would otherwise read as exceptions. */
    public List<String> grants() {
        return general(rule -> rule.gained().isWide() ? rule.after() : rule.gained(), false).stream()
                .map(PlannedLoss::text)
                .toList();
    }

    /** Names the recent clients that keep a path which others lose. */
    public List<String> keeps() {
        List<String> kept = kept().filter(
                        client -> !use.isOwn(client) && !run.members().contains(client.from()))
                .filter(client ->
                        change.on(client).stream().anyMatch(rule -> !rule.lost().isEmpty()))
                .map(this::describe)
                .toList();
        return Stream.concat(
                        kept.stream().limit(SHOWN),
                        kept.size() > SHOWN
                                ? Stream.of(Plural.count(kept.size() - SHOWN, "further client"))
                                : Stream.empty())
                .map(text -> "on %s: %s".formatted(node, text))
                .toList();
    }

    /** Returns what limits the other lines. */
    public List<String> notes(boolean followsPolicy) {
        List<String> notes = new ArrayList<>();
        SourceAddresses blocked = change.newLogins()
                .and(filter.blocked())
                .minus(run.firewall(AccessPath.SSH).map(AccessRule::after).orElse(SourceAddresses.NONE));
        if (!blocked.isEmpty() && !blocked.isWide()) {
            notes.add("the granted login from %s does not work yet, because the firewall of %s blocks it%s"
                    .formatted(
                            blocked.describe(run.members()),
                            node,
                            followsPolicy ? "; to open it:\nholdfast fix --checks firewall.admin-networks" : ""));
        }
        if (restricts() && change.hasLogins() == run.hasLogins()) {
            unknownLogins().ifPresent(notes::add);
        }
        return notes;
    }

    private Optional<String> unknownLogins() {
        if (use.since().isEmpty()) {
            return Optional.of("the journal shows no SSH login, so the users are unknown");
        }
        LocalDate since = use.since().get();
        return switch (use.search()) {
            case COMPLETE -> Optional.empty();
            case SHORT_LOG ->
                Optional.of(
                        "the journal begins on %s, so the users of earlier SSH logins are unknown".formatted(since));
            case ENDED_EARLY ->
                Optional.of(
                        "the search for SSH logins on %s ended early, so logins on or before %s can be missing from this plan"
                                .formatted(node, since));
        };
    }

    public Optional<String> caveat() {
        return use.since()
                .filter(day -> restricts() && use.search() == NodeUse.Search.COMPLETE)
                .map(day -> "the log of SSH logins reaches back to " + day);
    }

    private boolean restricts() {
        return change.rules().stream()
                .anyMatch(rule -> rule.layer() != Layer.OTHER && !rule.lost().isEmpty());
    }

    /** The clients that the configuration allows now. A ban is temporary, so it does not count. */
    private Stream<RecentClient> present() {
        return use.clients().stream()
                .filter(run::allowsNow)
                .filter(client -> !(run.keys().isComplete() && run.keys().lacks(client.path())))
                .filter(client -> !client.isSshLogin()
                        || client.isLocal()
                        || use.isOwn(client)
                        || !filter.configured().contains(client.from()))
                .sorted(Comparator.comparing((RecentClient client) ->
                                client.last().orElse(client.mayBeScanner() ? LocalDate.MIN : LocalDate.MAX))
                        .reversed());
    }

    private Stream<RecentClient> kept() {
        SourceAddresses blocked = filter.blocked().minus(filter.banned());
        return present()
                .filter(client -> !client.isSshLogin() || client.isLocal() || !blocked.contains(client.from()))
                .filter(client -> !run.ends(client) && !run.keys().lacks(client.path()));
    }

    private String describe(RecentClient client) {
        AccessPath path = client.path();
        String user = Clean.line(path.user(), SAVED_PLAN_USER_LENGTH);
        String from =
                (use.own().filter(own -> own.from().equals(client.from())).isPresent() ? "holdfast's own address " : "")
                        + client.from().shortest();
        String last = client.last().map(day -> "last on " + day).orElse("connected");
        // Without sshd's settings, only the connection is known to work.
        if (run.on(client).stream().noneMatch(rule -> rule.path().isLogin())) {
            return "connections to %s from %s (%s)"
                    .formatted(
                            path.service().equals(AccessPath.API) ? "the API" : path.service(),
                            from,
                            user.isEmpty() ? last : user + ", " + last);
        }
        String key = run.keys()
                .of(path.user())
                .getOrDefault(path.method(), path.method())
                .replaceFirst("^SHA256:\\S+ \\((.+)\\)$", "$1");
        return "SSH login as %s from %s (%s, %s)"
                .formatted(
                        user,
                        from,
                        client.byPassword() ? "password" : "key " + Clean.line(key, SAVED_PLAN_KEY_LENGTH),
                        last);
    }

    /** Paths of one kind with the same sources share a line. */
    private List<PlannedLoss> general(Function<AccessRule, SourceAddresses> difference, boolean withEntries) {
        Map<List<Object>, List<AccessRule>> groups = new LinkedHashMap<>();
        for (AccessRule rule : change.effective()) {
            SourceAddresses from = difference.apply(rule);
            if (!from.isEmpty()) {
                groups.computeIfAbsent(
                                List.of(
                                        from,
                                        rule.layer() == Layer.OTHER
                                                ? rule.path()
                                                : rule.path().isLogin()),
                                first -> new ArrayList<>())
                        .add(rule);
            }
        }
        return groups.values().stream()
                .map(same -> line(same, difference.apply(same.getFirst()), withEntries))
                .toList();
    }

    private PlannedLoss line(List<AccessRule> same, SourceAddresses origins, boolean withEntries) {
        List<AccessPath> all = same.stream().map(AccessRule::path).toList();
        List<AccessPath> paths = all.stream()
                .filter(path -> path.user().matches("root|\\*")
                        || !all.contains(AccessPath.login(AccessPath.OTHERS, path.method())))
                .toList();
        String from = " from " + origins.describe(run.members());
        String names = paths.stream().map(AccessPath::describe).collect(Collectors.joining(", "));
        String text = switch (same.getFirst().layer()) {
            case OTHER -> names;
            case FIREWALL -> names + " on " + node + from;
            default -> "SSH login " + logins(paths) + from;
        };
        List<String> keys = new ArrayList<>();
        paths.forEach(path ->
                keys.add((path.isLogin() ? "SSH login " + path.describe() : path.describe() + " on " + node) + from));
        if (paths.contains(AccessPath.login("root", AccessPath.PASSWORD))
                && !(change.has(Layer.ROOT_LOGIN) && change.has(Layer.PASSWORDS))) {
            text += " (root's password only where sshd's other settings allow it)";
        }
        boolean hasNetwork = origins.minus(run.members()).networks().stream()
                .anyMatch(network -> !network.equals(Cidr.of(network.address())));
        if (hasNetwork && paths.contains(AccessPath.login("root", AccessPath.KEY))) {
            Map<String, String> affected = run.keys().of("root");
            affected.values().forEach(key -> keys.add("SSH login as root: " + key));
            int count = affected.size();
            if (same.stream().anyMatch(rule -> rule.lost().equals(origins))) {
                kept().filter(client -> client.path().user().equals("root"))
                        .forEach(client -> affected.remove(client.path().method()));
            }
            text += affected.isEmpty()
                    ? ""
                    : "; this affects " + Plural.list(affected.values(), SHOWN)
                            + (affected.size() < count ? ", and the kept keys elsewhere" : "");
        }
        List<PolicyEntry> entries = paths.stream()
                .filter(path -> withEntries && path.isOfOwner())
                .map(path -> KeptAccess.service(path, origins.isWide() ? List.of() : origins.networks()))
                .toList();
        return new PlannedLoss(text, keys, /* isOwn= */ false, !entries.isEmpty()).keptBy(entries);
    }

    private static String logins(List<AccessPath> paths) {
        // "Other users" needs a first user. Root always has rules of its own.
        if (paths.stream().allMatch(path -> path.user().equals(AccessPath.OTHERS))) {
            return "as non-root users with a "
                    + paths.stream().map(AccessPath::method).collect(Collectors.joining(" or "));
        }
        if (paths.size() > 1 && paths.stream().allMatch(path -> path.method().equals(AccessPath.PASSWORD))) {
            return paths.stream().map(AccessPath::who).collect(Collectors.joining(" and ", "as ", " with a password"));
        }
        Map<String, String> byUser = new LinkedHashMap<>();
        paths.stream()
                .sorted(Comparator.comparing(path -> path.user().equals(AccessPath.OTHERS)))
                .forEach(path -> byUser.merge(
                        path.user(),
                        path.describe(),
                        (one, other) -> "as %s with a key or password".formatted(path.who())));
        return String.join(" and ", byUser.values());
    }
}
