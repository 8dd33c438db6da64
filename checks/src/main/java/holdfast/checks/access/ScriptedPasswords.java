package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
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
import holdfast.model.access.AccessLog.Login;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A password stored in a script gives all of the user's permissions and cannot be revoked for that script alone. */
@CheckInfo(
        id = "access.scripted-passwords",
        title = "The API log shows no repeated password logins by scripts",
        problem = "A script logs in with a password",
        severity = Severity.MEDIUM,
        tags = {"accounts", "tokens"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "pve-manager www/manager6/Workspace.js: how the web interface renews its ticket",
            "Proxmox VE Administration Guide, User Management, API Tokens"
        })
public final class ScriptedPasswords implements AccessCheck {

    /** A person with a mobile app logs in fewer times per day. */
    private static final int MIN_LOGINS_PER_DAY = 5;

    /** Logins at the same minute on this many days are no coincidence. */
    private static final int MIN_REGULAR_DAYS = 3;

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.USERS, Observed.LOG), ScriptedPasswords::evaluate);
    }

    private static Verdict evaluate(Access access) {
        Map<String, List<Login>> logins = access.readLogs().logins().stream()
                .collect(Collectors.groupingBy(
                        login -> login.who() + "\t" + login.address(), TreeMap::new, Collectors.toList()));
        List<Violation> scripts = new ArrayList<>();
        for (List<Login> some : logins.values()) {
            access.config()
                    .user(some.getFirst().who())
                    .flatMap(user -> pattern(some).map(pattern -> violationOf(access, user, some.getFirst(), pattern)))
                    .ifPresent(scripts::add);
        }
        if (!scripts.isEmpty()) {
            return failFor("login patterns suggest a password stored in a script", scripts)
                    .expected("an API token for each script, with only the required permissions");
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) -> access.unknown(why);
            case Reading.Known<AccessLog> log -> pass("the API log shows no scripts that log in with a password");
        };
    }

    /** Describes the script-like pattern in one user's logins from one address, if there is one. */
    private static Optional<String> pattern(List<Login> logins) {
        Optional<String> regular = regular(logins);
        if (regular.isPresent() || logins.stream().anyMatch(Login::browser)) {
            return regular;
        }
        return logins.stream()
                .max(Comparator.comparingLong(Login::times))
                .filter(day -> day.times() >= MIN_LOGINS_PER_DAY)
                .map(day -> "%d times on %s".formatted(day.times(), day.day()));
    }

    /** Finds a minute with logins on several days. A script may start up to a minute late. */
    private static Optional<String> regular(List<Login> logins) {
        Map<LocalTime, SortedSet<LocalDate>> minutes = new TreeMap<>();
        for (Login login : logins) {
            for (LocalTime minute : login.minutes()) {
                minutes.computeIfAbsent(minute, time -> new TreeSet<>()).add(login.day());
                minutes.computeIfAbsent(minute.plusMinutes(1), time -> new TreeSet<>())
                        .add(login.day());
            }
        }
        return minutes.entrySet().stream()
                .filter(minute -> minute.getValue().size() >= MIN_REGULAR_DAYS)
                .findFirst()
                .map(minute -> "at about %s on %d days"
                        .formatted(minute.getKey(), minute.getValue().size()));
    }

    private static Violation violationOf(Access access, User user, Login login, String pattern) {
        return violation(
                        ViolationId.of("scripted-login", user.id()).with("address", login.address()),
                        "%s from %s".formatted(user.id(), login.address()),
                        line(
                                user.line(),
                                "user %s logged in from %s %s, without using the web interface"
                                        .formatted(user.id(), login.address(), pattern)),
                        Advice.holdfast(
                                "create a user and an API token with only the permissions that the script needs",
                                "token create 'NAME@pve!NAME' --with-user --role ROLE --path PATH --owner OWNER --purpose PURPOSE --secret-file FILE"),
                        "once the script uses the token, change the exposed password (the finding remains until these logins have left the access log)"
                                + passwordChange(user))
                .as(access.isAdministrative(Principal.user(user.id())) ? Severity.HIGH : Severity.MEDIUM);
    }

    private static String passwordChange(User user) {
        String command = ": pveum passwd " + PveumAdvice.quote(user.id());
        return switch (user.realm()) {
            case "pve" -> command;
            case "pam" -> " on every node that has the account" + command;
            default -> " for %s on the realm's authentication server".formatted(user.id());
        };
    }
}
