package holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.AdviceReader;
import holdfast.base.problem.Problems;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEditor;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyFiles;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyTarget;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.ServiceLoads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Follows the {@code holdfast policy} commands in advice: each goes through a shell, and is applied for one group. */
public final class AdvisedCommands {

    private static final String POLICY = """
            # The fleet's policy.
            sshd: { break_glass: [rescue], root_login_from: [198.51.100.201] }
            access: { administrators: [first@pve], without_second_factor: [robot@pve] }
            firewall:
              admin_networks: [198.51.100.192/29]
              public_ports: [7]
              private_services:
                - { protocol: tcp, ports: [7], from: [198.51.100.201] }
            guests: { unconfined: [99999] }
            host: { root_users: [rescue] }
            """;

    private static final List<String> MEMBER = List.of("pve1", "all", "lab");
    private static final List<String> OTHER = List.of("other1", "all", "others");
    private static final Set<String> VERIFIED = ConcurrentHashMap.newKeySet();

    private AdvisedCommands() {}

    /** Verifies that a step declares what a reader takes its text to mean, and follows its policy entries. */
    public static void verify(Advice step) {
        Advice read = AdviceReader.ofCheckFile(step.toString());
        assertThat(step.role()).as("role of: " + step).isEqualTo(read.role());
        if (!(read.action() instanceof Advice.None)) {
            assertThat(step.action()).as("action of: " + step).hasSameClassAs(read.action());
        }
        String command = step.layout().command();
        assertDeclared(step.loads(), command.isEmpty() ? step.toString() : command);
        verify(step.toString());
    }

    /** Verifies that each reload in a text is declared, so that a scan can withhold it. */
    public static void assertDeclared(ServiceLoads declared, String text) {
        assertThat(declared.and(ServiceLoads.foundIn(text)))
                .as("loads of: " + text)
                .isEqualTo(declared);
    }

    /** Verifies the commands in one step, or in the text of a plan's line. */
    public static void verify(String step) {
        for (String line : step.lines().toList()) {
            if (line.contains("holdfast policy ") && VERIFIED.add(line)) {
                Optional<PolicyEntry> advised = PolicyEntry.ofCommand(withCompleteFingerprints(line));
                assertThat(advised)
                        .as("an entry has a line of its own: " + line)
                        .isPresent();
                follow(advised.orElseThrow().on(PolicyTarget.group("lab")));
            }
        }
    }

    /** Returns a policy after all commands in a text have been applied to it. */
    public static String applied(String policy, String advice) {
        verify(advice);
        PolicyFiles files = new PolicyFiles(List.of("policy.yml"), List.of(policy));
        for (PolicyEntry entry : advice.lines()
                .flatMap(line -> PolicyEntry.ofCommand(line).stream())
                .toList()) {
            files = new PolicyEditor(List.of()).apply(files, entry).orElseThrow();
        }
        return files.texts().getFirst();
    }

    /** Test cases abbreviate them. */
    private static String withCompleteFingerprints(String line) {
        return Pattern.compile("SHA256:[A-Za-z0-9+/]+")
                .matcher(line)
                .replaceAll(found -> (found.group() + "A".repeat(43)).substring(0, 50));
    }

    private static void follow(PolicyEntry advised) {
        List<String> words = new ArrayList<>(throughShell(advised.command()));
        assertThat(words)
                .startsWith("policy", advised.operation().word(), advised.key())
                .contains("--group=lab");
        words.removeAll(List.of("--group=lab", "--"));
        PolicyEntry typed =
                new PolicyEntry(advised.operation(), advised.key(), words.subList(3, words.size()), advised.target());
        assertThat(typed).isEqualTo(advised);
        assertThat(typed.definition()).as(typed.command()).isPresent();
        if (typed.placeholder().isPresent()) {
            return;
        }
        PolicyFiles before = new PolicyFiles(List.of("policy.yml"), List.of(POLICY));
        Problems problems = new Problems();
        PolicyEditor.validate(before, typed, problems);
        assertThat(problems.list()).as(typed.command()).isEmpty();
        PolicyEditor editor = new PolicyEditor(List.of(MEMBER, OTHER));
        PolicyFiles after = editor.apply(before, typed).orElseThrow();
        assertThat(editor.apply(after, typed))
                .as("the second run of " + typed.command())
                .contains(after);
        assertThat(effective(after, OTHER)).as(typed.command()).isEqualTo(effective(before, OTHER));
        PolicyKey<?> key = typed.definition().orElseThrow();
        Object value = key.plain(effective(after, MEMBER));
        if (typed.operation() == PolicyEntry.Operation.SET) {
            assertThat(value).hasToString(typed.values().getFirst());
        } else if (typed.operation() == PolicyEntry.Operation.ADD) {
            List<Object> earlier = List.copyOf((Collection<?>) key.plain(effective(before, MEMBER)));
            assertThat(List.<Object>copyOf((Collection<?>) value))
                    .as(typed.command())
                    .containsAll(earlier)
                    .hasSize(earlier.size() + typed.values().size());
        }
    }

    private static Policy effective(PolicyFiles files, List<String> host) {
        Problems problems = new Problems();
        Policy policy = files.read(problems).forHost(host.getFirst(), host).base();
        problems.throwIfAny();
        return policy;
    }

    private static List<String> throughShell(String command) {
        try {
            Process shell = new ProcessBuilder("sh").start();
            try (var input = shell.getOutputStream()) {
                input.write(
                        ("holdfast() { printf '%s\\0' \"$@\"; }\n" + command + "\n").getBytes(StandardCharsets.UTF_8));
            }
            String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return List.of(output.substring(0, output.length() - 1).split("\0", -1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
