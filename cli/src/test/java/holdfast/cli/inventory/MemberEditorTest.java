package holdfast.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.remote.remedy.EditException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberEditorTest {

    private static final Map<String, String> ADDRESS = Map.of("ansible_host", "'2001:db8::3'");

    @TempDir
    private Path directory;

    private static Inventory load(Path file) {
        return Inventory.load(List.of(file.toString()));
    }

    private static List<Host> members(Path file) {
        return load(file).hosts().stream()
                .filter(host -> host.name().startsWith("pve"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all:\n  children:\n    lab:\n      hosts:\n        pve1:\n        pve2:  # rack 2\n          ansible_host: 192.0.2.2\n\n      vars:\n        ansible_user: ops\n    pbs:\n      hosts:\n        backup:\n",
                "---\r\nlab:\r\n    hosts:\r\n        pve1: { ansible_host: 192.0.2.1 }\r\n        pve2: { ansible_host: 192.0.2.2 }",
                "# our nodes\n[lab]\npve1\npve2 ansible_host=192.0.2.2 # rack 2\n\n[lab:vars]\nansible_user=ops\n\n[prod:children]\nlab\n"
            })
    void addedHostHasTheGroupsOfItsSiblingsAndItsRemovalRestoresTheFile(String text) throws IOException, EditException {
        Path file = Files.writeString(directory.resolve(text.contains("[lab]") ? "hosts.ini" : "hosts.yml"), text);
        MemberEditor editor = new MemberEditor(() -> load(file));

        editor.add("pve3", ADDRESS, members(file));

        Host added = load(file).host("pve3").orElseThrow();
        assertThat(added.access().host()).contains("2001:db8::3");
        assertThat(added.groups()).isEqualTo(members(file).getFirst().groups());
        editor.remove(added);
        assertThat(Files.readString(file)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all:\n  hosts:\n    pve1:\n    pve2:\n  children:\n    lab:\n      hosts:\n        pve1:\n        pve2:\n",
                "lab:\n  hosts:\n    pve[1:2]:\n",
                "lab:\n  hosts: { pve1: {}, pve2: {} }\n"
            })
    void fileThatNeedsMoreThanOneEditIsLeftUnchanged(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("hosts.yml"), text);
        MemberEditor editor = new MemberEditor(() -> load(file));

        assertThatThrownBy(() -> editor.add("pve3", ADDRESS, members(file))).isInstanceOf(EditException.class);
        assertThatThrownBy(() -> editor.remove(members(file).getLast())).isInstanceOf(EditException.class);
        assertThat(Files.readString(file)).isEqualTo(text);
    }
}
