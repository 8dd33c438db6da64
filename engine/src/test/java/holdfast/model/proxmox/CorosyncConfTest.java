package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class CorosyncConfTest {

    /** As pvecm writes it, with two links and a QDevice. */
    private static final String CONF = """
            logging {
              debug: off
              to_syslog: yes
            }

            nodelist {
              node {
                name: pve1
                nodeid: 1
                quorum_votes: 1
                ring0_addr: 10.0.0.11
                ring1_addr: 10.1.0.11
              }
              node {
                name: pve2
                nodeid: 2
                quorum_votes: 2
                ring0_addr: 10.0.0.12
                ring1_addr: 10.1.0.12
              }
            }

            quorum {
              device {
                model: net
                net {
                  algorithm: ffsplit
                  host: 192.0.2.9
                  tls: on
                }
                votes: 1
              }
              provider: corosync_votequorum
            }

            totem {
              cluster_name: lab
              config_version: 7
              interface {
                linknumber: 0
              }
              secauth: on
              version: 2
            }
            """;

    @Test
    void linkAddressIsNoLinkBecauseCorosyncIgnoresIt() {
        String conf = "nodelist {\n node {\n ring0_addr: 10.0.0.1\n link1_addr: 10.1.0.1\n nodeid: 1\n }\n}\n";

        assertThat(CorosyncConf.parse(conf).nodes().getFirst().addresses()).containsExactly("10.0.0.1");
    }

    @Test
    void quorumSettingsAreParsed() {
        assertThat(CorosyncConf.parse(CONF))
                .isEqualTo(new CorosyncConf(
                        "lab",
                        7,
                        List.of(
                                new CorosyncConf.ConfNode("pve1", 1, 1, List.of("10.0.0.11", "10.1.0.11")),
                                new CorosyncConf.ConfNode("pve2", 2, 2, List.of("10.0.0.12", "10.1.0.12"))),
                        Optional.of(new CorosyncConf.Device(1, true, "ffsplit", "192.0.2.9")),
                        OptionalInt.empty(),
                        CorosyncConf.Rules.NONE,
                        new CorosyncConf.Protection("knet", "aes256", "sha256"),
                        true));
        assertThat(CorosyncConf.parse(CONF).votes()).isEqualTo(4);
    }

    @Test
    void votesDefaultToOne() {
        assertThat(CorosyncConf.parse("nodelist {\n node {\n ring0_addr: 10.0.0.1\n nodeid: 1\n }\n}\n")
                        .nodes())
                .containsExactly(new CorosyncConf.ConfNode("10.0.0.1", 1, 1, List.of("10.0.0.1")));
    }

    @Test
    void twoNodeOptionIsParsed() {
        assertThat(CorosyncConf.parse("quorum {\n two_node: 1\n}\n").rules())
                .isEqualTo(new CorosyncConf.Rules(true, true, false, 10_000, false, "lowest", false));
    }

    @Test
    void commentedSectionIsIgnored() {
        assertThat(CorosyncConf.parse("# totem {\ntotem {\n # cluster_name: no\n cluster_name: yes\n}\n")
                        .clusterName())
                .isEqualTo("yes");
    }

    /** corosync treats the entire rest of the line as the value. */
    @Test
    void trailingCommentIsPartOfValue() {
        assertThat(CorosyncConf.parse("totem {\n cluster_name: east#2\n}\n").clusterName())
                .isEqualTo("east#2");
        assertThatThrownBy(() -> CorosyncConf.parse("quorum {\n expected_votes: 3 # with the new one\n}\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'3 # with the new one'");
    }

    @Test
    void lastDuplicateKeyWins() {
        CorosyncConf conf = CorosyncConf.parse("""
                totem {
                  config_version: 4
                  config_version: 5
                }
                nodelist {
                  node {
                    nodeid: 1
                    quorum_votes: 1
                    quorum_votes: 3
                  }
                }
                totem {
                  cluster_name: a
                }
                totem {
                  cluster_name: b
                }
                """);
        assertThat(conf.configVersion()).isEqualTo(5);
        assertThat(conf.clusterName()).isEqualTo("b");
        assertThat(conf.votes()).isEqualTo(3);
    }

    @Test
    void bracesMustMatch() {
        assertThatThrownBy(() -> CorosyncConf.parse("totem {\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ends inside the section totem");
        assertThatThrownBy(() -> CorosyncConf.parse("}\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("was not open");
    }

    @Test
    void invalidNumberIsReported() {
        assertThatThrownBy(() -> CorosyncConf.parse(CONF.replace("nodeid: 2", "nodeid: two")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'two'");
    }

    /** Text truncated between two sections looks complete; the framing detects that case. */
    @Test
    void truncatedFileNeverHasMoreVotes() {
        for (int end = 0; end < CONF.length(); end++) {
            try {
                assertThat(CorosyncConf.parse(CONF.substring(0, end)).votes()).isLessThanOrEqualTo(4);
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).contains("corosync.conf");
            }
        }
    }

    @Test
    void arbitraryTextThrowsOnlyIllegalArgument() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            try {
                assertThat(CorosyncConf.parse(text).nodes()).isNotNull();
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).contains("corosync.conf");
            }
        });
    }

    @Test
    void impossibleNodeListIsRejected() {
        StringBuilder many = new StringBuilder("nodelist.local_node_pos (u32) = 0\n");
        for (int i = 0; i < 385; i++) {
            many.append("nodelist.node.%d.nodeid (u32) = %d\n".formatted(i, i + 1));
        }
        assertThatThrownBy(() -> CorosyncConf.parseMap(many.toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("385 nodes");
        assertThatThrownBy(() -> CorosyncConf.parseMap("""
                        nodelist.local_node_pos (u32) = 0
                        nodelist.node.0.nodeid (u32) = 1
                        nodelist.node.1.nodeid (u32) = 1
                        """))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("two nodes with the same ID");
    }

    @Test
    void overlongSectionPathIsRejected() {
        for (String text : List.of("a".repeat(300) + " {\nkey: 1\n}\n", "a {\n".repeat(200) + "}\n".repeat(200))) {
            assertThatThrownBy(() -> CorosyncConf.parse(text)).hasMessageContaining("exceeds corosync's length limit");
        }
    }
}
