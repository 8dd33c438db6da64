package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ListeningFactTest {

    private static final GivenRows NODE = new GivenRows(new ListeningFact(), """
            >sockets
            |udp|323|::1|chronyd
            |udp|111|0.0.0.0|rpcbind
            |tcp|85|127.0.0.1|pvedaemon
            |tcp|8006|*|pveproxy
            =
            """);

    @Test
    void subjectSelectsProtocolAndPort() {
        NODE.passes("{listening: tcp/111, exists: false}");
        NODE.passes("{listening: '*/323', loopback: true}");
        assertThat(NODE.failure("{listening: udp/111, exists: false}")).contains("listens on udp/111 on 0.0.0.0");
        assertThat(NODE.failure("{listening: tcp/22, exists: true}")).contains("nothing listens on tcp/22");
    }

    @Test
    void filterLeavesOutLoopbackSockets() {
        NODE.passes("{listening: '*', where: {loopback: false}, program: {one_of: [rpcbind, pveproxy]}}");
        assertThat(NODE.failure("{listening: '*', where: {loopback: false}, one_of: [8006]}"))
                .contains("udp/111");
    }

    @Test
    void failedCommandIsUnknown() {
        new GivenRows(new ListeningFact(), ">sockets\n!ss: not found\n")
                .isUnknown("{listening: tcp/23, exists: false}");
    }
}
