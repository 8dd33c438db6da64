package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class ScriptedPasswordsTest {

    /**
     * Runs the check on a log with these logins. Fields: user, day, count, whether a browser was used on another day,
     * times.
     */
    private static CheckBench after(String... logins) {
        StringBuilder lines = new StringBuilder();
        for (String login : logins) {
            String[] part = login.split(" ", -1);
            lines.append("login\t%s\t192.0.2.9\t2026-11-%s\t%s\t%s\n".formatted(part[0], part[1], part[2], part[4]));
            if (part[3].equals("1")) {
                lines.append("browser\t%s\t192.0.2.9\t2026-11-01\n".formatted(part[0]));
            }
        }
        return bench(
                new ScriptedPasswords(),
                compliant()
                        .log(log("carol@pve").replace("end\n", lines + "end\n"))
                        .source());
    }

    @Test
    void frequentPasswordLoginsIndicateScript() {
        after("carol@pve 20 288 0 08:00,08:05")
                .failsAs(Severity.MEDIUM, "carol@pve from 192.0.2.9")
                .advising("--owner OWNER --purpose PURPOSE")
                .showing(
                        "user carol@pve logged in from 192.0.2.9 288 times on 2026-11-20, without using the web interface")
                .advising("holdfast token create 'NAME@pve!NAME' --with-user")
                .advising("pveum passwd 'carol@pve'")
                .offersNoFix();
    }

    @Test
    void loginsAtSameTimeOnSeveralDaysIndicateScript() {
        after("carol@pve 18 1 0 03:00", "carol@pve 19 1 0 03:01", "carol@pve 20 1 0 03:00")
                .fails("carol@pve")
                .showing("at about 03:01 on 3 days");
        after("carol@pve 18 1 1 23:59", "carol@pve 19 1 1 23:59", "carol@pve 20 1 1 23:59")
                .fails("carol@pve");
    }

    @Test
    void scriptWithAdministratorPasswordRaisesSeverity() {
        after("carol@pve 20 9 0 08:00", "alice@pve 20 9 0 08:00").failsAs(Severity.HIGH, "alice@pve from 192.0.2.9");
        after("root@pam 20 9 0 08:00").failsAs(Severity.HIGH, "root@pam from 192.0.2.9");
    }

    @Test
    void interactiveLoginsPass() {
        after("carol@pve 18 1 0 08:00", "carol@pve 19 2 0 08:02,17:30", "carol@pve 20 4 0 08:04")
                .passes("no scripts that log in with a password");
        after("carol@pve 20 9 1 08:00").passes();
        after("gone@pve 20 9 0 08:00").passes();
    }

    @Test
    void passwordIsChangedWhereTheRealmStoresIt() {
        after("root@pam 20 9 0 08:00")
                .fails("root@pam")
                .advising("on every node that has the account: pveum passwd 'root@pam'");
        String logins = log().replace("end\n", "login\tbob@corp\t192.0.2.9\t2026-11-20\t9\t08:00\nend\n");
        AccessFixture node = AccessFixture.with("user:bob@corp:1:0::::::\n").log(logins);
        bench(new ScriptedPasswords(), node.source())
                .fails("bob@corp")
                .advising("on the realm's authentication server")
                .notAdvising("pveum passwd");
    }
}
