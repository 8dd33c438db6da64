package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.problem.ProblemsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Inventory directories and scripts as found in real projects. */
final class SourcesTest {

    @TempDir
    private Path dir;

    private Path write(String name, String text) throws IOException {
        Path file = dir.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private void program(String name, String text) throws IOException {
        Files.setPosixFilePermissions(write(name, "#!/bin/sh\n" + text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Inventory load() {
        return Inventory.load(List.of(dir.toString()));
    }

    private List<String> hosts() {
        return load().hosts().stream().map(Host::name).toList();
    }

    private String refused() {
        try {
            return "no problems found: " + hosts();
        } catch (ProblemsException e) {
            return String.valueOf(e.getMessage()).replace(dir + "/", "");
        }
    }

    @Test
    void nonInventoryFilesAreSkippedWithOneNoteEach() throws IOException {
        write("hosts", "pve1\n");
        Map<String, String> others = Map.ofEntries(
                Map.entry("README", "Fleet\n\nproduction\n"),
                Map.entry("notes", "Ask Maria before you touch pve1\n"),
                Map.entry("report.json", "{\"schema\": \"x/1\", \"nodes\": [{\"name\": \"pve1\"}]}"),
                Map.entry("half.json", "{\"nodes\": ["),
                Map.entry("Makefile", "all: build\n\tmake -C x\n"),
                Map.entry("build.mk", "build:\n\tmake -C x\n"),
                Map.entry("deploy.sh", "#!/bin/sh\nexit 1\n"),
                Map.entry("site.yml", "- hosts: all\n  tasks: []\n"),
                Map.entry("docker-compose.yml", "services:\n  web: {image: nginx}\n"),
                Map.entry("stack.yaml", "Resources:\n  A: !Ref B\n"),
                Map.entry("ec2.ini", "[ec2]\nregions = all\ncache_max_age = 300\n"),
                Map.entry("pyproject.toml", "[tool.poetry]\nname = \"x\"\n"));
        for (Map.Entry<String, String> other : others.entrySet()) {
            write(other.getKey(), other.getValue());
        }
        Files.write(dir.resolve("backup"), new byte[] {0x1f, (byte) 0x8b, 0, 1});
        write("requirements.txt", "ansible\n");
        Inventory inventory = load();

        assertThat(inventory.hosts()).extracting(Host::name).containsExactly("pve1");
        assertThat(inventory.notices())
                .hasSize(others.size() + 1)
                .allMatch(notice -> notice.contains(", which is not an inventory: "));
    }

    @Test
    void unrelatedScriptIsSkipped() throws IOException {
        write("hosts", "pve1\n");
        program("backup.sh", "echo 'usage: backup.sh TARGET' >&2\nexit 64\n");
        program("status", "echo all is well\n");

        assertThat(load().notices())
                .hasSize(2)
                .anyMatch(notice -> notice.contains("backup.sh") && notice.contains("usage: backup.sh TARGET"))
                .anyMatch(notice -> notice.contains("status") && notice.contains("not valid JSON"));
    }

    @Test
    void failingInventoryScriptIsError() throws IOException {
        write("hosts", "pve1\n");
        program("cloud", "[ \"$1\" = --list ] && echo 'the cloud is away' >&2\nexit 1\n");

        assertThat(refused()).isEqualTo("cloud --list: failed with exit status 1: the cloud is away");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "fleet.yml | `all:\\n  hosts:\\n\\tpve2:` | `fleet.yml:3:1: tabs are not allowed here`",
                "more | `[lab]\\npve2 oops` | `more:2:6: expected key=value after the host name`",
                "more | `pve2 ansible_host=192.0.2.1\\npve3 oops` | `more:2:6: expected key=value after the host name`",
                "hosts.old1 | `pve2 oops` | `hosts.old1:1:6: expected key=value after the host name`",
                "lab.ini | `[lab]\\npve2 oops` | `lab.ini:2:6: expected key=value after the host name`",
                "cloud.sh | `#!/bin/sh\\n# answers --list` | `cloud.sh:1:1: this script is not executable`",
            })
    void invalidInventoryFileIsError(String name, String text, String message) throws IOException {
        write("hosts", "pve1\n");
        write(name, text.replace("\\n", "\n").replace("\\t", "\t"));

        assertThat(refused()).startsWith(message);
    }

    @Test
    void directoryWithoutInventoryIsError() throws IOException {
        write("notes", "Ask Maria first\n");
        write("site.yml", "- hosts: all\n");

        assertThat(refused()).isEqualTo("""
            notes: not an inventory: line 1 is not a host entry; this directory contains no inventory
            site.yml: not an inventory: the file contains a list, like a playbook or a requirements file; this directory contains no inventory\
            """);
    }

    @Test
    void unrelatedSubdirectoryIsSkippedWithOneNote() throws IOException {
        write("hosts", "pve1\n");
        write("sites/north", "pve2\n");
        for (String task : List.of("main.yml", "users.yml", "keys.yml")) {
            write("tasks/" + task, "- name: x\n");
        }

        assertThat(hosts()).containsExactly("pve1", "pve2");
        assertThat(load().notices())
                .containsExactly("no inventory found in " + dir.resolve("tasks") + ": skipped 3 files");
    }

    @Test
    void iniFileInDirectoryIsReadWithNote() throws IOException {
        write("lab.ini", "[lab]\npve1 ansible_host=192.0.2.1\n");

        assertThat(hosts()).containsExactly("pve1");
        assertThat(load().notices()).singleElement().asString().contains("lab.ini was read", "ansible-core 2.19");
    }

    @Test
    void variableFilesAreLocatedAsInAnsible() throws IOException {
        write("hosts", "pve1.example.com\n");
        write("group_vars/all/main.yml", "ansible_user: ops\n");
        write("group_vars/all/2025.old/main.yml", "ansible_user: former\n");
        write("group_vars/all/more/ports", "ansible_port: 2222\n");
        write("group_vars/all/.hidden.yml", "ansible_user: hidden\n");
        write("group_vars/all/main.yml.bak", "ansible_user: bak\n");
        write("group_vars/all.yml", "ansible_user: beside\n");
        write("host_vars/pve1.example.com/main.json", "{\"ansible_host\": \"192.0.2.1\"}");
        Inventory inventory = load();
        HostConnection access = inventory.hosts().getFirst().access();

        assertThat(access.user()).contains("ops");
        assertThat(access.port()).hasValue(2222);
        assertThat(access.host()).contains("192.0.2.1");
        assertThat(inventory.notices())
                .hasSize(2)
                .anyMatch(notice -> notice.contains("2025.old was skipped"))
                .anyMatch(notice -> notice.contains("all.yml: Ansible reads"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`{\"_meta\": {}, \"g\": [\"a\", \"b\"]}` | a1,b1",
                "`{\"_meta\": {\"hostvars\": null}, \"g\": {\"hosts\": [\"a\"], \"children\": null}}` | a1",
                "`{\"g\": [\"a\"]}` | a1",
                "`{\"_meta\": {\"hostvars\": {\"a\": {\"ansible_host\": \"a2\"}}}, \"g\": [\"a\"]}` | a2",
                "`{\"_meta\": {\"hostvars\": {}}, \"a\": {\"ansible_host\": \"a3\"}}` | a3",
                "`{\"_meta\": {\"hostvars\": {\"stranger\": {}}}, \"g\": {\"hosts\": [\"a\"]}}` | a",
            })
    void scriptOutputIsAcceptedAsInAnsible(String output, String addresses) throws IOException {
        program("cloud", """
            echo 'a warning' >&2
            case $1 in
            --list) cat <<'EOF'
            %s
            EOF
            ;;
            --host) echo "{\\"ansible_host\\": \\"${2}1\\"}" ;;
            esac
            """.formatted(output));

        assertThat(load().hosts())
                .extracting(host -> host.target(Login.NONE).host())
                .containsExactly(addresses.split(","));
    }

    @Test
    void backgroundProcessOfScriptDoesNotBlock() throws IOException {
        // The process exits when the test directory is deleted.
        program("cloud", """
            while [ -e "$0" ]; do sleep 0.2; done &
            echo '{"g": {"hosts": ["a"]}, "_meta": {"hostvars": {}}}'
            """);

        assertThat(hosts()).containsExactly("a");
    }

    @Test
    void scriptWithEndlessOutputIsTerminated() throws IOException {
        program("cloud", "# --list\nexec yes\n");

        assertThat(refused()).isEqualTo("cloud --list: the output exceeds 16777216 bytes");
    }

    @Test
    // Opening a pipe cannot be interrupted.
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namedPipeIsSkippedWithoutOpening() throws IOException, InterruptedException {
        write("hosts", "pve1\n");
        assertThat(new ProcessBuilder("mkfifo", "-m", "755", dir.resolve("pipe").toString())
                        .start()
                        .waitFor())
                .isZero();

        assertThat(hosts()).containsExactly("pve1");
        assertThat(load().notices())
                .containsExactly("skipped " + dir.resolve("pipe") + ", which is not an inventory: not a regular file");
    }

    @Test
    void scriptCanReturnNothingForHost() throws IOException {
        program("cloud", "[ \"$1\" = --list ] && echo '{\"g\": [\"a\"]}'\nexit 0\n");

        assertThat(hosts()).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "#!/bin/sh\\r\\n| cannot start the inventory script: the script has Windows (CRLF) line endings: convert them to LF",
                "#!/usr/bin/env sh\\r\\n| the script has Windows (CRLF) line endings: convert them to LF",
                "#!/no/python2 -u\\n| cannot start the inventory script: the interpreter /no/python2 in its first line does not exist",
            })
    void scriptThatCannotStartIsReportedWithReason(String text, String message) throws IOException {
        Path program = write("cloud", text.replace("\\r", "\r").replace("\\n", "\n") + "# --list\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertThat(refused()).startsWith("cloud --list: ").endsWith(message);
    }

    @Test
    void byteOrderMarkIsAcceptedInEveryFile() throws IOException {
        write("hosts", "\uFEFF[lab]\r\npve1\r\n");
        write("group_vars/lab.yml", "\uFEFFansible_user: ops\n");
        write("host_vars/pve1.json", "\uFEFF{\"ansible_port\": 2222}");
        Path limit = write(".limit", "\uFEFFpve1\n");
        Path extra = Files.write(dir.resolve(".extra"), "\uFEFFansible_host: b\n".getBytes(StandardCharsets.UTF_16LE));
        Path policy = write(".policy", "\uFEFFprofile: enhanced\n");
        Inventory inventory = Inventory.load(List.of(dir.toString()), List.of("@" + extra), List.of(policy));
        HostConnection access = inventory.select("@" + limit).getFirst().access();

        assertThat(access.user()).contains("ops");
        assertThat(access.port()).hasValue(2222);
        assertThat(access.host()).contains("b");
    }

    @Test
    void emptyLimitFileNeverSelectsAllHosts() throws IOException {
        write("hosts", "pve1\npve2\n");
        Path empty = write(".empty", "# nobody is left\n");
        Inventory inventory = load();

        assertThatThrownBy(() -> inventory.select("@" + empty + ":!pve1"))
                .hasMessageContaining(".empty: the file lists no hosts");
    }

    @Test
    void variableInWrongCaseIsReported() throws IOException {
        write("hosts", "pve1 ANSIBLE_USER=ops\n");

        assertThat(load().notices())
                .singleElement()
                .asString()
                .endsWith("ignoring unsupported Ansible variables: ANSIBLE_USER (did you mean ansible_user?)");
    }

    @Test
    void onlyMisspelledVariableGetsSuggestion() throws IOException {
        write(
                "hosts",
                "pve1 ansible_prot=33893 ansible_become_exe=x ansible_sftp_extra_args=x ansible_python_interpreter=x\n");

        assertThat(load().notices())
                .singleElement()
                .asString()
                .endsWith("ansible_become_exe, ansible_prot (did you mean ansible_port?), ansible_python_interpreter,"
                        + " ansible_sftp_extra_args");
    }

    @Test
    void noBreakSpaceInIniFileIsReported() throws IOException {
        write("hosts", "[lab]\npve1\u00a0ansible_host=192.0.2.1\n");

        assertThatThrownBy(() -> load().select()).hasMessageContaining("pve1\\xa0ansible_host");
    }

    @Test
    void variableNameWithNoBreakSpaceIsNotIgnored() throws IOException {
        write("hosts", "[lab]\npve1\n[lab:vars]\n\u00a0ansible_port=2222\n");
        assertThat(refused()).contains("hosts:4:1: the name \"\\xa0ansible_port\" starts or ends with an invisible");
    }

    @Test
    void noBreakSpaceAfterAColonIsRefusedWithoutTheValue() throws IOException {
        write("hosts.yml", "all:\n  hosts:\n    pve1: {ansible_become_password:\u00a0hunter2}\n");
        assertThat(refused()).contains("ansible_become_password:\\xa0").doesNotContain("hunter2");
    }

    @Test
    void restOfAnUnquotedPasswordIsNotShown() throws IOException {
        write("hosts", "pve1 ansible_become_password=correct horse\n");
        assertThat(refused()).contains("straight quotes").doesNotContain("horse");
    }

    @Test
    void yamlIndentedWithNoBreakSpacesIsNotIgnored() throws IOException {
        write("hosts.yml", "all:\n  hosts:\n    pve1:\n      \u00a0ansible_port: 2222\n");
        assertThat(refused()).contains("hosts.yml:4:7: the name \"\\xa0ansible_port\"");
    }

    @Test
    void typographicQuoteIsReported() throws IOException {
        write("hosts", "[lab]\npve1 note=“one” more=“two words”\n");

        assertThat(refused()).contains("hosts:2:", "straight quotes");
    }

    @Test
    void maliciousFilesInDirectoryAreSkippedQuickly() throws IOException {
        write("hosts", "pve1\n");
        int half = 500_000;
        write("blank", "\n".repeat(half) + "{");
        write("spaces", "a " + "\u00a0".repeat(half / 2) + "b");
        write("ranges", "[a]".repeat(half / 2));
        write("quotes", "no host at all\nx y=\"" + "\\\\".repeat(half / 2));
        write("assigned", "a " + "= ".repeat(half));
        write("typographic", "a b " + "=“".repeat(half / 5));
        write("empty.yml", "a: " + "\u00a0".repeat(half / 2) + "\n");
        write("lines.toml", "\n".repeat(half));

        assertThat(hosts()).containsExactly("pve1");
        assertThat(load().notices()).hasSize(8);
    }
}
