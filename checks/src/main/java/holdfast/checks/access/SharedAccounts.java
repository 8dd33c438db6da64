package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.names;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.AccessLog;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** With a shared password, actions cannot be attributed and one person's access cannot be revoked. */
@CheckInfo(
        id = "access.shared-accounts",
        title = "No account appears to be shared",
        problem = "An account appears to be shared by several people",
        severity = Severity.LOW,
        tags = {"accounts"},
        references = {
            "Proxmox VE Administration Guide, User Management, Users",
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log"
        })
public final class SharedAccounts implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.USERS, Observed.LOG), access -> evaluate(access));
    }

    /** Words that refer to several people. One of them anywhere in a name is enough. */
    private static final Set<String> GROUP_WORDS = Set.of(
            "common",
            "everybody",
            "everyone",
            "generic",
            "helpdesk",
            "operators",
            "shared",
            "staff",
            "students",
            "support",
            "team",
            "users");

    /** Generic role names. A personal account may have one as a suffix, so they count only on their own. */
    private static final Set<String> GENERIC_WORDS = Set.of(
            "admin",
            "administrator",
            "admins",
            "all",
            "demo",
            "general",
            "guest",
            "intern",
            "noc",
            "office",
            "operator",
            "student",
            "temp",
            "test",
            "tester",
            "user");

    /** Desk, meeting room, phone and home: one person rarely uses more addresses in a day. */
    private static final int MIN_ADDRESSES = 5;

    private static Verdict evaluate(Access access) {
        Set<String> memberAddresses = new TreeSet<>(Set.of("127.0.0.1", "::1"));
        access.facts()
                .values()
                .forEach(facts -> facts.membership().peerAddresses().values().forEach(memberAddresses::addAll));
        List<Violation> violations = new ArrayList<>();
        for (User user : access.config().users().values()) {
            if (user.id().equals(UserConfig.ROOT) || !access.canLogIn(user)) {
                continue;
            }
            List<String> why = new ArrayList<>();
            boolean generic = isGenericName(user.id().substring(0, user.id().lastIndexOf('@')));
            if (generic) {
                why.add("generic account name");
            }
            Optional<Map.Entry<LocalDate, Set<String>>> busiest = busiestDay(access, user, memberAddresses);
            busiest.ifPresent(day -> why.add("used from %d addresses on %s: %s"
                    .formatted(day.getValue().size(), day.getKey(), names(List.copyOf(day.getValue())))));
            if (!why.isEmpty()) {
                violations.add(violation(
                        ViolationId.of("shared-account", user.id())
                                .with("generic-name", generic)
                                .with("many-addresses", busiest.isPresent()),
                        user.id(),
                        line(user.line(), "user %s: %s".formatted(user.id(), String.join("; ", why))),
                        "if the account is shared, create a personal account in the same groups for each person: pveum user add NAME@REALM --groups GROUP",
                        "in the realm pve, also set a password: pveum passwd NAME@pve",
                        "once everyone has stopped using the shared account%s, disable it: %s"
                                .formatted(
                                        access.tokenCondition(user), PveumAdvice.modifyUser(user.id(), "--enable 0")),
                        "if only one person or program uses the account, add a waiver that names its owner"));
            }
        }
        if (!violations.isEmpty()) {
            return failFor("accounts that may be shared by several people", violations)
                    .expected("an account for each person");
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) ->
                access.unknown("no account name suggests a shared account, but " + why);
            case Reading.Known<AccessLog>(var log) ->
                pass("neither the account names nor the access log suggest a shared account");
        };
    }

    /** Whether a name is generic: {@code support}, {@code shared-ops} or {@code test2}, but not {@code anna.admin}. */
    private static boolean isGenericName(String name) {
        List<String> words = Stream.of(name.toLowerCase(Locale.ROOT).split("[^\\p{L}]+"))
                .filter(word -> !word.isEmpty())
                .toList();
        return words.stream().anyMatch(GROUP_WORDS::contains) || (!words.isEmpty() && GENERIC_WORDS.containsAll(words));
    }

    private static Optional<Map.Entry<LocalDate, Set<String>>> busiestDay(
            Access access, User user, Set<String> memberAddresses) {
        Map<LocalDate, Set<String>> days = new TreeMap<>();
        for (AccessLog.Use use : access.readLogs().by(user.id())) {
            if (use.calls() > use.refused() && !memberAddresses.contains(use.address())) {
                days.computeIfAbsent(use.day(), day -> new TreeSet<>()).add(use.address());
            }
        }
        return days.entrySet().stream()
                .filter(day -> day.getValue().size() >= MIN_ADDRESSES)
                .max(Comparator.comparingInt(day -> day.getValue().size()));
    }
}
