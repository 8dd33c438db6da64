package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.problem.ProblemsException;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.Vault;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An inventory selected by an untrusted file can specify host addresses, but cannot run or open anything. */
final class UntrustedInventoryTest {

    @TempDir
    private Path directory;

    private Host host(String variables) throws IOException {
        Path file =
                Files.writeString(directory.resolve("hosts.yml"), "all: {hosts: {pve1: {%s}}}".formatted(variables));
        InventoryContext own = new InventoryContext(
                directory,
                name -> Optional.of("from the environment"),
                AnsibleConfig.NONE,
                new Vault(List.of(Secret.of("correct horse".toCharArray()))));
        return Inventory.load(List.of(file.toString()), List.of(), List.of(), own.untrusted())
                .hosts()
                .getFirst();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-F evil",
                "-Fevil",
                "-\\F evil",
                "-\"\"F evil",
                "-vF evil",
                "-4F evil",
                "-J jump -F evil",
                "-o ProxyCommand=evil",
                "-oProxyCommand=evil",
                "-o \"KnownHostsCommand evil\"",
                "-o StrictHostKeyChecking=no",
                "-o UserKnownHostsFile=/dev/null",
                "-o Include=evil",
                "-i evil",
                "-L1:evil:2",
                "-Octl",
                "-o"
            })
    void sshOptionsThatCouldRunCommandsAreRejected(String arguments) throws IOException {
        Host host = host("ansible_ssh_common_args: '%s'".formatted(arguments));
        assertThat(host.unusable().orElse("")).contains("contains SSH options that are not allowed", "hosts.yml:1:");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-J jump",
                "-Jops@jump:22",
                "-p 2222 -l ops",
                "-C -4",
                "-o ProxyJump=jump",
                "-oproxyjump=jump",
                "-o \"Port 2222\""
            })
    void addressingOptionsAreAllowed(String arguments) throws IOException {
        Host host = host("ansible_ssh_extra_args: '%s'".formatted(arguments));
        assertThat(host.unusable()).isEmpty();
        assertThat(host.target(Login.NONE).sshArguments()).isNotEmpty();
    }

    @Test
    void environmentIsNotExposed() throws IOException {
        Host host = host("ansible_host: \"{{ lookup('env', 'TOKEN') }}.example.com\"");
        assertThat(host.access().host().orElse("")).doesNotContain("from");
    }

    @Test
    void scriptIsNotRun() throws IOException {
        Path program = Files.writeString(directory.resolve("hosts"), "#!/bin/sh\ntouch \"$0.ran\"\necho '{}'\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        InventoryContext untrusted = InventoryContext.ofThisProcess().untrusted();
        assertThatThrownBy(() -> Inventory.load(List.of(program.toString()), List.of(), List.of(), untrusted)
                        .strict())
                .isInstanceOf(ProblemsException.class)
                .hasMessageContaining("an untrusted holdfast.yml cannot run this inventory script");
        assertThat(directory.resolve("hosts.ran")).doesNotExist();
    }
}
