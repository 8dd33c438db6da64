package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scheduled scan has valid scan arguments, refers to existing files, and contains no secrets. */
final class ScheduleTest {

    @TempDir
    private Path directory;

    private Path inventory;

    @BeforeEach
    void fleet() throws IOException {
        inventory = Files.writeString(directory.resolve("fleet.yml"), "all: { hosts: { pve1: {} } }\n");
    }

    private Invocation print(String options, String... scan) {
        List<String> words = new ArrayList<>(List.of("schedule", "print", "--program", "/bin/true"));
        words.addAll(
                options.isEmpty()
                        ? List.of()
                        : Arrays.asList(
                                options.replace("DIR", directory.toString()).split(" ")));
        words.add("--");
        Arrays.stream(scan)
                .map(word -> word.replace("DIR", directory.toString()))
                .forEach(words::add);
        return Invocation.of(words.toArray(String[]::new));
    }

    private String start(Invocation printed) {
        assertThat(printed.code()).as(printed.err()).isZero();
        return printed.out()
                .lines()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void commandSuggestedByInitWorks() {
        Invocation printed = print("", "-i", inventory.toString(), "--since", "approved");
        assertThat(start(printed)).isEqualTo("ExecStart=/bin/true scan -i %s --since approved".formatted(inventory));
        assertThat(printed.out())
                .contains("# /etc/systemd/system/holdfast-scan.service", "# /etc/systemd/system/holdfast-scan.timer");
        assertThat(printed.err()).contains("compares each scan with the approved run in its own history");
    }

    @Test
    void localConnectionIsAnErrorForTheDynamicUser() {
        assertThat(print("", "-i", "pve,", "-e", "ansible_connection=local").err())
                .contains("a local connection needs root");
        assertThat(print("", "-i", "pve,").err()).doesNotContain("local connection");
    }

    @Test
    void relativePathsBecomeAbsoluteInEveryOption() throws IOException {
        Path here = Path.of("").toAbsolutePath();
        String relative = here.relativize(inventory).toString();
        Files.writeString(directory.resolve("policy.yml"), "profile: baseline\n");
        String policy = here.relativize(directory.resolve("policy.yml")).toString();
        Invocation printed = print(
                "--on-calendar 04:30",
                "scan",
                "--inventory=" + relative,
                "--policy",
                policy,
                "-l",
                "pve1",
                "--report",
                "html=" + here.relativize(directory) + "/out.html",
                "--fail-on-drift",
                "--since=last",
                "-bvv",
                "-e",
                "a=100%");
        assertThat(start(printed))
                .contains(
                        " -i " + inventory,
                        " --policy " + directory + "/policy.yml",
                        " --report html=" + directory + "/out.html",
                        " -l pve1",
                        " --fail-on-drift=worse",
                        " --since last",
                        " -b",
                        " -v -v",
                        " -e a=100%%");
        assertThat(printed.out()).contains("\nReadWritePaths=" + directory + "\n", "OnCalendar=*-*-* 04:30:00\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-i FLEET --colour | Unknown option: '--colour'",
                "-i FLEET -k | cannot prompt for a password (-k)",
                "-i FLEET --ask-vault-password | holdfast.vault-password=FILE",
                "-i FLEET --vault-id a@prompt | holdfast.vault-password=FILE",
                "-i FLEET -K | holdfast.sudo-password=FILE",
                "-i DIR/none.yml | none.yml",
                "-i FLEET --private-key %d/ssh-key | no such credential; add --credential ssh-key=FILE",
                "-i FLEET --private-key DIR/none | none does not exist",
                "-i FLEET --notify webhook=https://hooks.example.com/T0/SECRET | --notify webhook=@FILE",
                "-i FLEET --notify command=./tell | use an absolute path",
                "-i FLEET -e ansible_become_password=hunter2 | and use -e @FILE",
                "-i FLEET --store jdbc:postgresql://db/x?password=hunter2 | password",
                "-i FLEET --store none --since last | --store none",
                "-i FLEET --report pdf=x | --report supports",
                "-i FLEET --checks no.such | unknown check 'no.such'",
                "-i FLEET --fail-on-drift | --fail-on-drift requires --since",
                "--help | cannot be scheduled",
                "-t sshd | no inventory"
            })
    void invalidOrInteractiveScanArgumentsAreRejected(String arguments, String why) {
        Invocation printed =
                print("", arguments.replace("FLEET", inventory.toString()).split(" "));
        assertThat(printed.code()).isEqualTo(2);
        assertThat(printed.err()).contains(why).doesNotContain("hunter2", "SECRET");
        assertThat(printed.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--on-calendar 25:00 | is out of range (0 to 23)",
                "--name Nightly | lowercase",
                "--randomized-delay soon | expects a duration such as",
                "--credential ssh-key | expects NAME=FILE",
                "--credential a=/x --encrypted-credential a=/y | the same name",
                "--user a;b | not a valid Linux user name",
                "--user-unit --user ops | --user cannot be combined with --user-unit",
                "--format yaml | systemd, cron or kubernetes",
                "--format kubernetes | has no published image"
            })
    void invalidScheduleOptionsAreRejected(String options, String why) {
        Invocation printed = print(options, "-i", inventory.toString());
        assertThat(printed.code()).isEqualTo(2);
        assertThat(printed.err()).contains(why);
    }

    @Test
    void vaultCredentialBecomesPasswordFile() throws IOException {
        Files.writeString(directory.resolve("vault"), "SECRET\n");
        for (String option : new String[] {"--credential", "--encrypted-credential"}) {
            Invocation printed = print(option + " holdfast.vault-password=DIR/vault", "-i", inventory.toString());
            assertThat(start(printed)).containsOnlyOnce(" --vault-password-file %d/holdfast.vault-password");
            assertThat(printed.out()).doesNotContain("SECRET");
        }
    }

    @Test
    void credentialsReplaceKeyAndPassword() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "no key, but a file\n");
        Path hook = Files.writeString(directory.resolve("hook"), "https://hooks.example.com/T0/SECRET\n");
        Invocation printed = print(
                "--credential ssh-key=DIR/key --credential hook=DIR/hook"
                        + " --encrypted-credential holdfast.sudo-password=/etc/holdfast/sudo.cred --credential pgpass=DIR/hook",
                "-i",
                inventory.toString(),
                "-K",
                "--private-key",
                "%d/ssh-key",
                "--notify",
                "webhook=@%d/hook");
        assertThat(start(printed)).contains(" --private-key %d/ssh-key", " --notify webhook=@%d/hook", " -K");
        assertThat(printed.out())
                .contains(
                        "\nLoadCredential=ssh-key:" + key + "\n",
                        "\nLoadCredential=hook:" + hook + "\n",
                        "\nLoadCredentialEncrypted=holdfast.sudo-password:/etc/holdfast/sudo.cred\n",
                        "\nEnvironment=PGPASSFILE=%d/pgpass\n")
                .doesNotContain("SECRET");
        assertThat(printed.err()).contains("/etc/holdfast/sudo.cred does not exist");
    }

    @Test
    void fileUnreadableByServiceUserIsNoted() throws IOException {
        Files.setPosixFilePermissions(inventory, PosixFilePermissions.fromString("rw-------"));
        assertThat(print("", "-i", inventory.toString()).err()).contains(inventory + "", "the service's dynamic user");
    }

    @Test
    void inventoryKeyUnreadableByServiceUserIsNoted() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "no key, but a file\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                inventory, "all: { hosts: { pve1: { ansible_ssh_private_key_file: \"%s\" } } }\n".formatted(key));
        assertThat(print("", "-i", inventory.toString()).err()).contains(key + "", "the scan needs it as a login key");
    }

    @Test
    void reportsInStateDirectoryNeedNoOtherWritablePath() {
        Invocation printed =
                print("", "-i", inventory.toString(), "--report", "html=/var/lib/holdfast/reports/fleet.html");
        assertThat(printed.code()).isZero();
        assertThat(printed.out())
                .contains(
                        "\nStateDirectory=holdfast-schedule holdfast-schedule/reports\n",
                        // The old path is rewritten, because that directory is reserved for fixes.
                        "html=/var/lib/holdfast-schedule/reports/fleet.html")
                .doesNotContain("ReadWritePaths");
    }

    @Test
    void userUnitOmitsSystemOnlySettings() {
        Invocation printed = print("--user-unit", "-i", inventory.toString());
        assertThat(printed.out())
                .contains("/systemd/user/holdfast-scan.timer")
                .doesNotContain("DynamicUser", "StateDirectory", "User=", "ProtectSystem", "network-online");
    }

    @Test
    void cronFormatPrintsOneLine() {
        Invocation printed =
                print("--format cron --on-calendar hourly --randomized-delay 0", "-i", inventory.toString());
        assertThat(printed.code()).as(printed.err()).isZero();
        assertThat(printed.out().lines().filter(line -> !line.startsWith("#")))
                .singleElement()
                .asString()
                .startsWith("0 * * * * ")
                .contains("flock -n \"$HOME/.holdfast-scan.lock\" timeout 7200 /bin/true scan -i " + inventory);
    }

    @Test
    void timeFactorScalesOnlyDefaultTimeLimit() {
        String[] scan = {"-i", inventory.toString(), "--time-factor", "3"};
        assertThat(print("", scan).out()).contains("TimeoutStartSec=21600\n", "--time-factor 3");
        assertThat(print("--time-limit 1h", scan).out()).contains("TimeoutStartSec=3600\n");
    }
}
