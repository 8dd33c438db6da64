package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.PublicKeyLine;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Operators who share simulated nodes. Each has their own journal, and their own clone of the policy. */
final class Team implements AutoCloseable {

    final SimulatedCluster cluster;
    final Operator first;
    final Operator second;

    Team(int size) throws IOException {
        this(started(size));
    }

    Team(SimulatedCluster nodes) {
        cluster = nodes;
        cluster.share("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
        first = new Operator("first");
        second = new Operator("second");
    }

    private static SimulatedCluster started(int size) throws IOException {
        TokenNodes.assumePerl();
        return TokenNodes.start(size);
    }

    static PublicKeyLine key(int number) {
        ByteBuffer blob = ByteBuffer.allocate(51)
                .putInt(11)
                .put("ssh-ed25519".getBytes(StandardCharsets.US_ASCII))
                .putInt(32)
                .putInt(number);
        return PublicKeyLine.parse(
                        "ssh-ed25519 %s key%d".formatted(Base64.getEncoder().encodeToString(blob.array()), number))
                .orElseThrow();
    }

    static String fingerprint(int number) {
        return key(number).fingerprint();
    }

    /** Returns the numbers of the keys with which a person can log in to a node. */
    Set<Integer> working(int node, String person) {
        SimulatedNode machine = cluster.node(node);
        String file = "/home/%s/.ssh/authorized_keys".formatted(person);
        boolean isActive = machine.read("/etc/shadow")
                .lines()
                .anyMatch(line -> line.startsWith(person + ":") && line.split(":", -1)[7].isEmpty());
        return !isActive || !machine.has(file)
                ? Set.of()
                : machine.read(file)
                        .lines()
                        .map(line -> Integer.valueOf(line.replaceFirst(".* key", "")))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** What a command printed, on lines that are not wrapped. */
    record Result(Invocation run) {
        Result exits(int code) {
            assertThat(run.code()).as(text()).isEqualTo(code);
            return this;
        }

        String text() {
            return run.out() + run.err();
        }

        /** Returns the lines of the summary above the prompt that have this label. */
        String summary(String label) {
            return run.out()
                    .lines()
                    .dropWhile(line -> !line.startsWith("Summary: "))
                    .takeWhile(line -> !line.isEmpty())
                    .filter(line -> line.startsWith("  " + label + " "))
                    .collect(Collectors.joining("\n"));
        }

        /** The advice of a refusal can name another run. */
        String id() {
            return run.out()
                    .lines()
                    .filter(line -> line.matches("to (undo|redo): .*"))
                    .map(line -> line.replaceFirst(".* undo ", ""))
                    .findFirst()
                    .orElseThrow();
        }
    }

    final class Operator {
        final Map<String, List<Integer>> admins = new TreeMap<>();
        final List<String> approved = new ArrayList<>();
        private final String name;
        private final Program program;

        private Operator(String name) {
            this.name = name;
            Program shared = Program.of(cluster);
            program = new Program(shared.state().resolveSibling("state-" + name), shared.connector(), shared.clock());
            approved.add(PublicKeyLine.parse(AdminAccountFixTest.loginKey(cluster))
                    .orElseThrow()
                    .fingerprint());
        }

        Operator lists(String person, Integer... keys) {
            admins.put(person, List.of(keys));
            return this;
        }

        void pull(Operator other) {
            admins.clear();
            admins.putAll(other.admins);
        }

        Result fix(String... more) {
            return run("fix --yes --checks host.admin-account,sshd.authorized-keys " + String.join(" ", more));
        }

        Result undo(String run, String... more) {
            // An undo waits for daemons that simulated nodes do not have: 13 s, or a third of the timeout if that is
            // less.
            return run("undo --yes --confirm-timeout 30 " + run + " " + String.join(" ", more));
        }

        Result offboard(String person) {
            admins.remove(person);
            return run("access offboard %1$s@pam --linux-user %1$s --reviewed --yes".formatted(person));
        }

        Result run(String line) {
            String policy = "sshd: { break_glass: [ops], authorized_keys: ['%s'] }\nhost: { admins: [%s] }\n"
                    .formatted(
                            String.join("', '", approved),
                            admins.entrySet().stream()
                                    .map(admin -> "{ name: %s, keys: ['%s'] }"
                                            .formatted(
                                                    admin.getKey(),
                                                    admin.getValue().stream()
                                                            .map(number ->
                                                                    key(number).text())
                                                            .collect(Collectors.joining("', '"))))
                                    .collect(Collectors.joining(", ")));
            try {
                return new Result(program.runWithColumns(
                        4000,
                        "%s -i %s -F %s -u ops -b --policy %s"
                                .formatted(
                                        line.strip(),
                                        cluster.inventory(),
                                        cluster.sshConfig(),
                                        Files.writeString(cluster.directory().resolve(name + ".yml"), policy))
                                .split(" +")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
