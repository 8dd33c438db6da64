package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.fact.Query;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccountsFactTest {

    private static final AccountsFact FACT = new AccountsFact();

    private final FileTree node;

    AccountsFactTest(@TempDir Path root) {
        node = new FileTree(root)
                .with("/etc/login.defs", "UID_MIN\t\t 500\n")
                .with("/etc/passwd", """
                        root:x:0:0:PLANTED:/:/bin/bash
                        toor:$1$PLANTED$PLANTED:0:7::/absent/toor:
                        sync:x:4:0::/:/bin/sync
                        ops:x:500:500::/:/bin/bash
                        """)
                .with("/etc/shadow", """
                        root:$y$j9T$PLANTED$PLANTED:20000:0:99999:7:::
                        sync:!$PLANTED$x:20000::::::
                        ops::99999:1:365:14:30:1:
                        """)
                .with("/etc/group", "root:x:0:\nops:x:500:root,sync\nops:PLANTEDPLANTE:501:\n")
                .with("/etc/gshadow", "root:$6$PLANTED::\nops:!::\n");
    }

    private List<String> observed(String subject, String attribute) {
        return node.observed(FACT, Query.of(subject, attribute), attribute);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            users  | password                   | set,set,locked,empty
            users  | password_algorithm         | yescrypt,md5,other,none
            users  | shadowed                   | true,false,true,true
            users  | system                     | true,true,true,false
            users  | login_shell                | true,true,false,true
            users  | duplicate_id               | true,true,false,false
            users  | primary_group_exists       | true,false,true,true
            users  | groups                     | ops root,,ops root,ops
            users  | password_max_days          | 99999,unlimited,unlimited,365
            users  | password_inactive_days     | unlimited,unlimited,unlimited,30
            users  | password_changed_in_future | false,false,false,true
            users  | expired                    | false,false,false,true
            users  | home_exists                | true,false,true,true
            users  | password_min_days          | 0,0,0,1
            users  | password_warn_days         | 7,0,0,14
            users  | gid                        | 0,7,0,500
            users  | shell                      | /bin/bash,/bin/sh,/bin/sync,/bin/bash
            groups | member_count               | 2,3,0
            groups | members                    | root sync,ops root sync,
            groups | duplicate_name             | false,true,true
            groups | password_algorithm         | sha512,none,des
            """)
    void reportsAttributesWithoutHashes(String subject, String attribute, String expected) {
        assertThat(observed(subject, attribute))
                .map(line -> line.replaceAll(".* = (.*) \\(.*", "$1"))
                .containsExactly(expected.split(",", -1));
        assertThat(node.lastOutput()).doesNotContain("PLANTED");
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/shadow, root::$6$PLANTED:0:99999:7:::",
        "/etc/passwd, $6$PLANTED:x:0:0::/:/bin/sh",
        "/etc/passwd, +::::::",
        "/etc/group, ops:x:1:$6$PLANTED/x:"
    })
    void invalidLineIsUnknownAndStaysOnTheNode(String file, String line) {
        node.with(file, line + "\n");

        assertThat(observed("users", "name").getFirst()).startsWith("unknown: " + file + ":1");
        assertThat(node.lastOutput()).doesNotContain("PLANTED");
    }

    @Test
    void usersWithTheSameNameHaveTheSameGroups() {
        node.with("/etc/passwd", "ops:x:500:500::/:/bin/sh\nops:x:501:0::/:/bin/sh\n");
        assertThat(observed("users", "groups")).hasSize(2).allMatch(line -> line.contains("ops root"));
    }

    @Test
    void rejectsAttributeOfTheOtherTable() {
        assertThat(FACT.problem(Query.of("groups", "shell"))).isPresent();
        assertThat(FACT.problem(Query.of("root", "shell"))).isPresent();
        assertThat(FACT.problem(Query.of("users", "shell"))).isEmpty();
    }

    @Test
    void lockedPasswordExpiresToo() {
        node.with("/etc/shadow", "root:!:1:0:365:7:::\n");
        assertThat(observed("users", "password_days_left"))
                .startsWith("user root = 0 (/etc/passwd:1)", "user toor = unlimited (/etc/passwd:2)");
    }
}
