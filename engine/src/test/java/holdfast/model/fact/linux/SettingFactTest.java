package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Matcher;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingFactTest {

    private static final SettingFact FACT = new SettingFact();

    private static final String SUDOERS = """
            Defaults\tenv_reset
            Defaults\tsecure_path="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
            Defaults\tuse_pty
            root\tALL=(ALL:ALL) ALL
            %sudo\tALL=(ALL:ALL) ALL
            @includedir sudoers.d
            """;

    private final FileTree node;

    SettingFactTest(@TempDir Path root) {
        node = new FileTree(root);
    }

    private static Query query(String key, String source) {
        return new Query(key, Map.of("in", source), Set.of("value"));
    }

    private List<String> values(String key, String source) {
        assertThat(FACT.problem(query(key, source))).isEmpty();
        return node.observed(FACT, query(key, source), "value");
    }

    /** The fix for the last observation, or for a missing key. */
    private Remedy fix(String key, String source, String wanted) {
        Query query = query(key, source);
        Rows state = node.read(FACT, query);
        List<Observation> found = ((Reading.Known<List<Observation>>) FACT.observe(state, query)).value();
        Deviation deviation = new Deviation(
                found.reversed().stream().findFirst(),
                Set.of("value"),
                Map.of("value", FACT.canonical(query, "value", wanted)));
        return FACT.fix(state, query, List.of(deviation)).orElseThrow();
    }

    private static Change.EditFile edit(Remedy remedy) {
        return ((Remedy.Steps) remedy)
                .changes().stream()
                        .filter(Change.EditFile.class::isInstance)
                        .map(Change.EditFile.class::cast)
                        .findFirst()
                        .orElseThrow();
    }

    private String refusal(String key, String source, String wanted) {
        return ((Remedy.Refused) fix(key, source, wanted)).why();
    }

    @Test
    void loginDefsIsReadAsTheShadowToolsAndPamReadIt() {
        node.with("/etc/login.defs", """
                UMASK 022
                UMASK\t\t027
                #PASS_MAX_DAYS 1
                PASS_MAX_DAYS -1
                UID_MIN "0x500"
                PASS_WARN_AGE 7 # a week
                """);

        assertThat(values("UMASK", "login.defs"))
                .containsExactly(
                        "UMASK in login.defs = 027 (set in /etc/login.defs:2)",
                        "UMASK in login.defs as PAM modules read it = 022 (set in /etc/login.defs:1)");
        assertThat(values("PASS_MAX_DAYS", "login.defs").getFirst()).contains("= unlimited");
        assertThat(values("UID_MIN", "login.defs").getFirst()).contains("= 1280");
        assertThat(values("PASS_WARN_AGE", "login.defs").getFirst()).contains("= unknown");
        assertThat(values("ENCRYPT_METHOD", "login.defs")).isEmpty();
    }

    @Test
    void fixOfTwoLinesKeepsTheOneThatIsStrictEnough() throws EditException {
        String text = "UMASK 022\nUMASK 077\n";
        node.with("/etc/login.defs", text);
        Query query = query("UMASK", "login.defs");
        Rows state = node.read(FACT, query);
        List<Observation> found = FACT.observe(state, query).orThrow();
        Condition limit = new Condition(FACT.schema().main(), Matcher.ONE_OF, List.of("027", "077"));
        Deviation deviation =
                new Deviation(Optional.of(found.getLast()), Set.of("value"), Map.of("value", "027"), List.of(limit));

        assertThat(edit(FACT.fix(state, query, List.of(deviation)).orElseThrow())
                        .edit()
                        .apply(Optional.of(text)))
                .isEqualTo("UMASK\t077\n");
    }

    @Test
    void systemdDropInsAreSortedByNameAcrossDirectories() {
        node.with("/etc/systemd/journald.conf", "[Journal]\nForwardToSyslog=no\nSystemMaxUse=\n[Other]\nSeal=no\n")
                .with("/etc/systemd/journald.conf.d/99-site.conf", "[Journal]\nForwardToSyslog=no\n")
                .with("/usr/lib/systemd/journald.conf.d/syslog.conf", "[Journal]\nForwardToSyslog = \\\n# c\n 1\n");

        assertThat(values("ForwardToSyslog", "journald"))
                .containsExactly(
                        "ForwardToSyslog in journald = yes (set in /usr/lib/systemd/journald.conf.d/syslog.conf:2)");
        assertThat(values("Seal", "journald")).containsExactly("Seal in journald = yes (the default)");
        assertThat(values("SystemMaxUse", "journald")).isEmpty();

        node.with("/run/systemd/journald.conf.d/syslog.conf", "");
        assertThat(values("ForwardToSyslog", "journald").getFirst()).contains("= no", "99-site.conf:2");
    }

    @Test
    void systemdListsAccumulateUntilReset() {
        node.with("/etc/systemd/timesyncd.conf", "[Time]\nNTP=a\nNTP=\nNTP=b\nNTP=c d\n");

        assertThat(values("NTP", "timesyncd").getFirst()).contains("= b c d (");
    }

    @Test
    void pwqualityMainFileWinsAndArgumentsOverrideIt() {
        node.with("/etc/security/pwquality.conf", "MinLen = 9 # short\nenforce_for_root = 0\n")
                .with("/etc/security/pwquality.conf.d/50.conf", "minlen=14\nretry 5\n")
                .with("/etc/pam.d/common-password", "password requisite pam_pwquality.so retry=3\n")
                .with("/etc/pam.d/common-password.pam-old", "password requisite pam_pwquality.so minlen=6\n");

        assertThat(values("minlen", "pwquality"))
                .containsExactly("minlen in pwquality = 9 (set in /etc/security/pwquality.conf:1)");
        assertThat(values("retry", "pwquality")).singleElement().asString().contains("pam/common-password = 3");
        assertThat(values("enforce_for_root", "pwquality").getFirst()).contains("= yes");
        assertThat(values("maxrepeat", "pwquality").getFirst()).contains("= unlimited (the default)");
        assertThat(refusal("minlen", "pwquality", "14")).contains("pwquality.conf:1 overrides");
        assertThat(refusal("retry", "pwquality", "1")).contains("as an argument");
        assertThat(refusal("enforce_for_root", "pwquality", "false")).contains("overrides");

        node.with("/etc/security/pwquality.conf.d/10.conf", "minlength = 3\n");
        assertThat(values("minlen", "pwquality").getFirst())
                .startsWith("unknown: ")
                .contains("10.conf:1");
    }

    @Test
    void faillockRuleWithoutTheArgumentUsesTheFile() {
        assertThat(values("deny", "faillock")).as("the module is not in use").isEmpty();

        node.with("/etc/security/faillock.conf", "deny = 0\n").with("/etc/pam.d/common-auth", """
                        auth requisite pam_faillock.so preauth deny=3
                        auth [default=die] pam_faillock.so authfail
                        """);

        assertThat(values("deny", "faillock")).hasSize(2).first().asString().contains("= unlimited");
    }

    @Test
    void pwhistoryFileCountsOnlyIfTheModuleReadsIt() {
        String module = "/usr/lib/x86_64-linux-gnu/security/pam_pwhistory.so";
        node.with("/etc/security/pwhistory.conf", "remember = 24\nremember = 2\n")
                .with(module, "old");

        assertThat(values("remember", "pwhistory")).isEmpty();
        assertThat(refusal("remember", "pwhistory", "24")).contains("no configuration file");

        node.with(module, "pwhistory.conf");
        assertThat(values("remember", "pwhistory").getFirst()).contains("= 24");
    }

    @Test
    void pamStackResolvesIncludes() {
        node.with("/etc/pam.d/su", "auth sufficient pam_rootok.so\n@include common-auth\nsession substack both\n")
                .with("/etc/pam.d/common-auth", "AUTH\t[success=1  default=ignore]\tpam_unix.so \\\n nullok # c\n")
                .with("/usr/lib/pam.d/both", "auth required pam_unix.so\n-session optional /x/pam_unix.so quiet\n");

        assertThat(values("pam_unix", "pam/su"))
                .containsExactly(
                        "pam_unix in pam/su (auth) = nullok (set in /etc/pam.d/common-auth:1)",
                        "pam_unix in pam/su (session) = quiet (set in /usr/lib/pam.d/both:2)");
        Query query = query("pam_unix.so", "pam/su");
        assertThat(node.observed(FACT, query, "control").getFirst()).contains("= [success=1 default=ignore]");
        assertThat(node.observed(FACT, query, "earlier_modules").getFirst()).contains("= pam_rootok.so");
        assertThat(values("pam_wheel.so", "pam/su")).isEmpty();
        assertThat(values("pam_wheel.so", "pam/absent")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"@include su", "@include absent", "auth needed pam_unix.so", "pam_unix.so"})
    void brokenPamStackIsUnknown(String line) {
        node.with("/etc/pam.d/su", line + "\n");

        assertThat(values("pam_unix.so", "pam/su").getFirst()).startsWith("unknown: ");
    }

    @Test
    void scopedSudoDefaultsAreObservedSeparately() {
        node.with("/etc/sudoers", SUDOERS)
                .with("/etc/sudoers.d/a", "Defaults:alice, %ops !use_pty,\\\n logfile = \"/var/log/a,b\" # c\n")
                .with("/etc/sudoers.d/b", "Defaults@host timestamp_timeout=-1\n")
                .with("/etc/sudoers.d/c.bak", "Defaults !use_pty\n");

        assertThat(values("use_pty", "sudoers"))
                .containsExactly(
                        "use_pty in sudoers = yes (set in /etc/sudoers:3)",
                        "use_pty in sudoers for Defaults:alice, %ops = no (set in /etc/sudoers.d/a:1)");
        assertThat(values("logfile", "sudoers")).hasSize(2).contains("logfile in sudoers =  (not set)");
        assertThat(values("timestamp_timeout", "sudoers").getLast()).contains("Defaults@host = unlimited");
        assertThat(refusal("use_pty", "sudoers", "true")).contains("Defaults:alice");

        node.with("/etc/sudoers.d/d", "Defaults use_pty mail_badpass\n");
        assertThat(values("use_pty", "sudoers").getFirst()).startsWith("unknown: /etc/sudoers.d/d:1");
    }

    @Test
    void sudoTagsNameUsersButNoCommands() {
        node.with("/etc/sudoers", SUDOERS).with("/etc/sudoers.d/a", """
                        # old ALL=NOPASSWD: ALL
                        ops, #1001 ALL=(ALL:ALL) /bin/ls, NOPASSWD : /usr/bin/mysql -pPLANTED
                        """);

        assertThat(values("NOPASSWD", "sudoers"))
                .containsExactly(
                        "NOPASSWD in sudoers for ops = ops (set in /etc/sudoers.d/a:2)",
                        "NOPASSWD in sudoers for #1001 = #1001 (set in /etc/sudoers.d/a:2)");
        assertThat(node.lastOutput()).doesNotContain("PLANTED");
    }

    @Test
    void sudoersLineIsValidatedBeforeItIsWritten() {
        assertThat(refusal("use_pty", "sudoers", "true")).contains("does not exist");
        node.with("/etc/sudoers", SUDOERS);

        Remedy remedy = fix("logfile", "sudoers", "/var/log/sudo.log");

        assertThat(edit(remedy).live()).isTrue();
        assertThat(edit(remedy).edit().mode()).isEqualTo("0440");
        assertThat(remedy.toString()).contains("'Defaults logfile=\"/var/log/sudo.log\"' | visudo");
        assertThat(refusal("requiretty", "sudoers", "true")).contains("cut off access");
        assertThat(refusal("logfile", "sudoers", "/x\nALL ALL=ALL")).contains("no value");

        node.with("/etc/sudoers", SUDOERS + "Defaults timestamp_timeout=60\n");
        assertThat(refusal("timestamp_timeout", "sudoers", "5")).contains("/etc/sudoers:7 overrides");
    }

    @Test
    void sectionWithoutTheKeyIsObserved() {
        assertThat(values("content", "storage.cfg").getFirst()).contains("not mounted");
        node.with("/etc/pve/local", "").with("/etc/pve/storage.cfg", """
                dir: local
                \tpath /var/lib/vz
                \tdisable

                cifs: nas
                \toptions vers=3,password=PLANTED
                """);

        assertThat(values("path", "storage.cfg"))
                .containsExactly(
                        "path in storage.cfg for local = /var/lib/vz (set in /etc/pve/storage.cfg:2)",
                        "path in storage.cfg for nas =  (not set in the section at /etc/pve/storage.cfg:5)");
        assertThat(values("disable", "storage.cfg"))
                .containsExactly(
                        "disable in storage.cfg for local = yes (set in /etc/pve/storage.cfg:3)",
                        "disable in storage.cfg for nas = no (the default)");
        assertThat(node.observed(
                        FACT, new Query("options", Map.of("in", "storage.cfg", "section", "n*"), Set.of()), "type"))
                .singleElement()
                .asString()
                .contains("= cifs");
        assertThat(node.lastOutput()).doesNotContain("PLANTED", "/var/lib/vz");
    }

    @Test
    void secretsInValuesStayOnTheNode() {
        node.with("/etc/pve/local", "")
                .with("/etc/pve/datacenter.cfg", "http_proxy: http://me:PLA:NT@ED@proxy:3128\n")
                .with(
                        "/etc/pam.d/x",
                        "auth required pam_mysql.so passwd=PLANTED\nauth optional pam_exec.so /x PLANTED\n");

        assertThat(values("http_proxy", "datacenter.cfg").getFirst()).contains("= http://(hidden)@proxy:3128");
        assertThat(values("pam_mysql", "pam/x").getFirst()).contains("= passwd=(hidden)");
        assertThat(values("pam_exec", "pam/x").getFirst()).contains("= /x (hidden)");
    }

    @ParameterizedTest
    @CsvSource({
        "password, storage.cfg",
        "encryption-key, storage.cfg",
        "DefaultEnvironment, system",
        "minlength, pwquality",
        "env_keep, sudoers",
        "a b, login.defs",
        "pam_unix.so, pam/../shadow",
        "UMASK, logindefs"
    })
    void invalidOrSecretKeyIsRejected(String key, String source) {
        assertThat(FACT.problem(query(key, source))).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            login.defs | UMASK             | 0027       | UMASK\t027
            useradd    | INACTIVE          | 45         | INACTIVE=45
            journald   | SystemMaxUse      | 1024M      | SystemMaxUse=1G
            journald   | MaxFileSec        | 1h 30min   | MaxFileSec=5400
            journald   | ForwardToSyslog   | false      | ForwardToSyslog=no
            timesyncd  | NTP               | a b        | NTP=a b
            pwquality  | dcredit           | -1         | dcredit = -1
            faillock   | unlock_time       | never      | unlock_time = 0
            faillock   | even_deny_root    | true       | even_deny_root
            sudoers    | use_pty           | false      | Defaults !use_pty
            sudoers    | timestamp_timeout | 5          | Defaults timestamp_timeout=5
            vzdump.conf| bwlimit           | 1000       | bwlimit: 1000
            """)
    void fixTakesEffectAndIsIdempotent(String source, String key, String wanted, String line) throws EditException {
        node.with("/etc/sudoers", SUDOERS).with("/etc/vzdump.conf", "");
        Change.EditFile edit = edit(fix(key, source, wanted));

        String text = edit.edit().apply(Optional.empty());
        node.with(edit.path(), text);

        assertThat(text).endsWith("\n" + line + "\n").isEqualTo(edit.edit().apply(Optional.of(text)));
        assertThat(values(key, source))
                .singleElement()
                .asString()
                .contains(
                        "= %s (set in %s".formatted(FACT.canonical(query(key, source), "value", wanted), edit.path()));
    }

    @Test
    void editReplacesEveryLineOfTheKeyAndKeepsTheOthers() throws EditException {
        assertThat(edit(fix("UMASK", "login.defs", "027"))
                        .edit()
                        .apply(Optional.of("# UMASK 1\nUMASK 022\nUMASKS x\n UMASK 002\nLAST 1")))
                .isEqualTo("# UMASK 1\nUMASK\t027\nUMASKS x\nLAST 1\n");
    }

    @ParameterizedTest
    @CsvSource({"5, deny = 3", "2, deny = 2"})
    void fixOfAnUnusedModuleDoesNotWeakenItsDefault(String limit, String line) throws EditException {
        Query query = query("deny", "faillock");
        Condition bound = new Condition(FACT.schema().main(), Matcher.AT_MOST, List.of(limit));
        Deviation missing = new Deviation(Optional.empty(), Set.of("value"), Map.of("value", limit), List.of(bound));
        Remedy remedy =
                FACT.fix(node.read(FACT, query), query, List.of(missing)).orElseThrow();
        assertThat(edit(remedy).edit().apply(Optional.empty())).endsWith(line + "\n");
    }

    @ParameterizedTest
    @CsvSource({"0027, 1", "0022, 0"})
    void umaskThatBreaksNewContainersHasANote(String umask, int notes) {
        assertThat(((Remedy.Steps) fix("UMASK", "login.defs", umask)).notes()).hasSize(notes);
    }
}
