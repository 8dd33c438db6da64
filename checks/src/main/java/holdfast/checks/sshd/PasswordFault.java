package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A difference between the password logins that sshd accepts and those that the policy allows. */
sealed interface PasswordFault {

    String PASSWORD = "passwordauthentication";
    String INTERACTIVE = "kbdinteractiveauthentication";

    Verdict.Fail failure();

    /** These connections can use a password, although the policy does not list them. */
    record TooOpen(Sshd sshd, List<Sshd.Caller> callers) implements PasswordFault {

        @Override
        public Verdict.Fail failure() {
            return FaultId.addTo(fail("%s", text()), sshd.faultIds(callers, keyword(), PASSWORD, INTERACTIVE))
                    .expected("password_authentication: no")
                    .actual(actual())
                    .evidence(Sshd.evidence(callers, PASSWORD, INTERACTIVE));
        }

        private String keyword() {
            return callers.getFirst().passwordSetting();
        }

        private String text() {
            boolean isEmpty = callers.stream().allMatch(Sshd.Caller::hasOnlyMethodNone);
            String password = isEmpty ? "an empty password" : "a password";
            String cause = sshd.written().explain(keyword(), callers.getFirst());
            return "%s can log in with %s from %s: %s".formatted(users(), password, sources(), cause);
        }

        private String actual() {
            return keyword().equals(PASSWORD)
                    ? "PasswordAuthentication yes"
                    : "KbdInteractiveAuthentication yes with UsePAM yes";
        }

        /** The user "nobody" represents every user that no Match block names. */
        private String users() {
            List<String> users =
                    callers.stream().map(Sshd.Caller::user).distinct().sorted().toList();
            if (!users.contains("nobody")) {
                return Plural.list(users, 3);
            }
            for (String keyword : List.of("allowgroups", "allowusers")) {
                if (callers.stream().allMatch(caller -> caller.settings().containsKey(keyword))) {
                    return "users that %s admits".formatted(ConfigLines.canonicalName(keyword));
                }
            }
            return "any user";
        }

        private String sources() {
            Set<String> open = callers.stream().map(Sshd.Caller::address).collect(Collectors.toSet());
            if (open.containsAll(sshd.addresses())) {
                return "any address";
            }
            return callers.stream().map(Sshd.Caller::from).distinct().limit(3).collect(Collectors.joining(", "));
        }
    }

    /** These connections cannot use a password, although the policy lists them. */
    record Blocked(PasswordSources sources, List<Sshd.Caller> callers) implements PasswordFault {

        @Override
        public Verdict.Fail failure() {
            return fail("sshd blocks the password login of %s, which the policy lists: %s", entries(), cause())
                    .comparedOn("login-blocked", logins())
                    .severity(Severity.MEDIUM)
                    .expected("a password login for " + entries())
                    .actual("blocked")
                    .evidence(Sshd.evidence(callers, PASSWORD, INTERACTIVE));
        }

        private List<String> logins() {
            return sources.entriesOf(callers).stream()
                    .flatMap(entry -> entry.from().stream().map(source -> entry.user() + " " + source.text()))
                    .toList();
        }

        private String entries() {
            return sources.entriesOf(callers).stream().map(Object::toString).collect(Collectors.joining(" and "));
        }

        private String cause() {
            Sshd.Caller first = callers.getFirst();
            List<Restriction> restrictions = sources.restrictions(first);
            return restrictions.isEmpty()
                    ? sources.sshd().written().explain(PASSWORD, first)
                    : restrictions.getFirst().describe(sources.sshd());
        }
    }
}
