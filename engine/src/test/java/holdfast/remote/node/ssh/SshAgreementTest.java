package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.MatchCommands;
import holdfast.remote.node.ssh.config.RouteOverrides;
import holdfast.remote.node.ssh.config.SshConfigContext;
import holdfast.remote.node.ssh.config.SshConfigException;
import holdfast.remote.node.ssh.config.SshConfigs;
import holdfast.remote.node.ssh.config.SshDestination;
import holdfast.remote.node.ssh.config.SshEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares how holdfast and {@code ssh -G} resolve generated configurations and arguments. Features that differ between
 * ssh releases are omitted: {@code %j}, {@code %C} with a jump host, {@code Match !final} and {@code Tag}. No DNS
 * lookups are made.
 */
@Tag("openssh")
class SshAgreementTest {

    private static final int CASES = 200;
    private static final List<String> HOSTS =
            List.of("a", "ab", "b.example.com", "A", "AB.example.com", "10.0.0.1", "2001:DB8:0:0::1");

    @TempDir
    Path directory;

    private final Random random = new Random(20_261_122);

    /** Whether the current case has jump hosts. */
    private boolean jumps;

    private final String user = System.getProperty("user.name");

    private record Case(Path file, String text, List<String> arguments, String host) {

        @Override
        public String toString() {
            return "ssh %s %s, with\n%s".formatted(String.join(" ", arguments), host, text);
        }
    }

    @Test
    void resolvedSettingsMatchSsh() throws Exception {
        OpenSsh.assumeInstalled();
        List<Case> cases = new ArrayList<>();
        for (int i = 0; i < CASES; i++) {
            cases.add(generate(i));
        }
        List<Map<String, List<String>>> results = runSsh(cases);
        SshEnvironment environment =
                new SshEnvironment(Path.of(System.getProperty("user.home")), user, name -> Optional.empty());
        SshConfigContext around = new SshConfigContext(
                environment,
                (name, family) -> false,
                new MatchCommands(environment, Duration.ofSeconds(30)),
                notice -> {});
        SshConfigs configs = new SshConfigs(List.of(), around, RouteOverrides.NONE);
        for (int i = 0; i < CASES; i++) {
            Case one = cases.get(i);
            Map<String, List<String>> expected = results.get(i);
            Map<String, List<String>> actual;
            try {
                actual = shown(configs.resolve(target(one)));
            } catch (SshConfigException e) {
                assertThat(expected).as("%s\nrefused: %s", one, e.getMessage()).isEmpty();
                continue;
            }
            assertThat(expected).as("refused by ssh only: %s", one).isNotEmpty();
            for (Map.Entry<String, List<String>> setting : actual.entrySet()) {
                assertThat(setting.getValue())
                        .as("%s of %s", setting.getKey(), one)
                        .isEqualTo(expected.getOrDefault(setting.getKey(), List.of()));
            }
        }
        assertThat(results).filteredOn(Map::isEmpty).hasSizeLessThan(CASES / 10);
    }

    /** Returns the settings that holdfast uses, in {@code ssh -G} format. */
    private static Map<String, List<String>> shown(HostSettings host) {
        Map<String, List<String>> shown = new LinkedHashMap<>();
        shown.put("hostname", List.of(host.host()));
        shown.put("port", List.of(Integer.toString(host.port())));
        shown.put("user", List.of(host.user()));
        shown.put("addressfamily", List.of(host.from().family().name().toLowerCase(Locale.ROOT)));
        shown.put("bindaddress", host.from().address().stream().toList());
        if (host.identitiesConfigured()) {
            shown.put(
                    "identityfile",
                    host.identityFiles().stream().map(Path::toString).toList());
        }
        shown.put(
                "certificatefile",
                host.certificateFiles().stream().map(Path::toString).toList());
        shown.put("identitiesonly", List.of(host.identitiesOnly() ? "yes" : "no"));
        shown.put("identityagent", host.agent().stream().map(Path::toString).toList());
        shown.put(
                "userknownhostsfile",
                List.of(host.userKnownHosts().stream().map(Path::toString).collect(Collectors.joining(" "))));
        shown.put(
                "proxyjump",
                host.jumps().isEmpty()
                        ? List.of()
                        : List.of(
                                host.jumps().stream().map(SshDestination::text).collect(Collectors.joining(","))));
        shown.put("hostkeyalias", host.hostKeyAlias().stream().toList());
        shown.put("hashknownhosts", List.of(host.hashKnownHosts() ? "yes" : "no"));
        shown.put("serveralivecountmax", List.of(Integer.toString(host.aliveCount())));
        return shown;
    }

    private static Target target(Case one) {
        return new Target(
                one.host(),
                one.host(),
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                one.arguments(),
                false,
                Optional.empty());
    }

    /** Runs all cases in one shell, because starting hundreds of processes from Java is much slower. */
    private List<Map<String, List<String>>> runSsh(List<Case> cases) throws Exception {
        StringBuilder script = new StringBuilder("exec </dev/null 2>/dev/null\nunset SSH_AUTH_SOCK\n");
        for (Case one : cases) {
            script.append("ssh -G ")
                    .append(one.arguments().stream().map(Shell::quote).collect(Collectors.joining(" ")))
                    .append(" ")
                    .append(one.host())
                    .append(" >")
                    .append(one.file())
                    .append(".out\n");
        }
        Path file = Files.writeString(directory.resolve("ask"), script);
        new ProcessBuilder("sh", file.toString()).start().waitFor();
        List<Map<String, List<String>>> results = new ArrayList<>();
        for (Case one : cases) {
            Map<String, List<String>> settings = new LinkedHashMap<>();
            for (String line : Files.readAllLines(Path.of(one.file() + ".out"))) {
                String[] words = line.split(" ", 2);
                if (words.length == 2) {
                    settings.computeIfAbsent(words[0], key -> new ArrayList<>()).add(words[1]);
                }
            }
            results.add(settings);
        }
        return results;
    }

    private Case generate(int number) throws Exception {
        Path file = directory.resolve("c" + number);
        jumps = random.nextBoolean();
        String text = lines(3 + random.nextInt(14));
        if (random.nextInt(4) == 0) {
            Path included = Files.writeString(directory.resolve("i" + number), lines(4));
            Files.setPosixFilePermissions(
                    included, java.nio.file.attribute.PosixFilePermissions.fromString("rw-r--r--"));
            text += "Include " + included + "\n" + lines(3);
        }
        Files.writeString(file, text);
        List<String> arguments = new ArrayList<>(List.of("-F", file.toString()));
        for (int i = random.nextInt(4); i > 0; i--) {
            arguments.addAll(argument());
        }
        return new Case(file, text, arguments, any(HOSTS));
    }

    private List<String> argument() {
        int number = random.nextInt(9) + 1;
        return switch (random.nextInt(jumps ? 10 : 9)) {
            case 0 -> List.of("-p" + number);
            case 1 -> List.of("-qp", "" + number);
            case 2 -> List.of("-l", "l" + number);
            case 3 -> List.of("-4");
            case 4 -> List.of("-Tb", "192.0.2." + number);
            case 5, 6, 7, 8 -> {
                String line = setting().strip();
                yield random.nextBoolean() ? List.of("-o", line) : List.of("-o" + line);
            }
            default -> List.of("-o", "ProxyJump=me@j" + number);
        };
    }

    private String lines(int count) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < count; i++) {
            int kind = random.nextInt(3);
            out.append(kind == 0 ? block() : setting()).append('\n');
        }
        return out.toString();
    }

    private String block() {
        String name = any(List.of("a", "a*", "?b", "*", "!a", "*.example.com", "!ab", "10.*", "*b*", "2001:*"));
        String other = any(List.of("a", "A*", "*", "b*", "!*.com", "10.0.0.?"));
        return switch (random.nextInt(12)) {
            case 0, 1 -> "Host " + name + " " + other;
            case 2 -> "host=" + name;
            case 3 -> "Match host " + name + "," + other;
            case 4 -> "Match originalhost " + name + " user u*,!u3";
            case 5 -> "Match !host \"" + name + "\"";
            case 6 -> "Match final host " + name + " # later";
            case 7 -> "Match canonical host " + name;
            case 8 -> "Match canonical all";
            case 9 -> "Match !canonical localuser " + user;
            case 10 -> "Match exec \"test %h = " + any(HOSTS) + " || test %p = 3\"";
            default -> "Match all";
        };
    }

    private String setting() {
        String equals = any(List.of(" ", "=", " = ", "\t"));
        int number = random.nextInt(9) + 1;
        String token = any(jumps ? List.of("%h", "%n", "%p", "%r", "%%") : List.of("%C", "%k", "%L", "%l", "%i", "%u"));
        return switch (random.nextInt(jumps ? 24 : 21)) {
            case 0, 1 -> "  HostName" + equals + any(List.of("%h.example.com", "H" + number, "%%x", "192.0.2.7"));
            case 2 -> "\tPort" + equals + number;
            case 3, 4 -> " user" + equals + "u" + number;
            case 5 -> " IdentityFile" + equals + "\"/k/a b" + number + "\"";
            case 6 -> " IdentityFile /k/x" + number;
            case 7 -> " HostKeyAlias" + equals + "Alias" + number;
            case 8 -> " IdentitiesOnly " + any(List.of("yes", "no", "YES"));
            case 9 -> " UserKnownHostsFile" + equals + "/k/" + token + " '/k/" + number + "'";
            case 10 -> " IdentityAgent" + equals + "/a/" + token;
            case 11 -> " CertificateFile /c/" + number;
            case 12 -> " AddressFamily" + equals + any(List.of("any", "inet", "inet6"));
            case 13 -> " BindAddress 192.0.2." + number;
            case 14 -> " HashKnownHosts" + equals + any(List.of("yes", "no"));
            case 15 -> " ServerAliveCountMax" + equals + number;
            case 16 -> " CanonicalizeHostname" + equals + any(List.of("yes", "no", "always"));
            case 17 -> " CanonicalizeMaxDots " + random.nextInt(3);
            case 18 -> " CanonicalizeFallbackLocal" + equals + any(List.of("yes", "yes", "yes", "no"));
            case 19 -> " CanonicalDomains none";
            case 20 -> " GSSAPIAuthentication=no";
            default -> " ProxyJump" + equals + any(List.of("none", "j" + number + ",k", "me@j:22", "ssh://j" + number));
        };
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
