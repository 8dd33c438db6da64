package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which part of an advice line is a command that can be copied, and which only looks like one. */
final class AdviceLayoutTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '§',
            quoteCharacter = '`',
            value = {
                "systemctl reload pveproxy § `` § systemctl reload pveproxy",
                "or open UDP 123 to the sources: chronyc -n sources § or open UDP 123 to the sources § chronyc -n sources",
                "if it stays so, on each: pvecm status; ls /a § if it stays so, on each § pvecm status; ls /a",
                "find out who: ss -ltnp 'sport = :8006' § find out who § ss -ltnp 'sport = :8006'",
                "sshd -t && { systemctl reload ssh || cat /a; } § `` § sshd -t && { systemctl reload ssh || cat /a; }",
                "make sure that another user can log in § make sure that another user can log in § ``",
                "name servers, such as: time: { servers: [a] } § name servers, such as § time: { servers: [a] }",
                "systemctl restart x; without quorum it takes long § systemctl restart x; without quorum it takes long § ``",
                "on it: ip -s link, and a ping § on it: ip -s link, and a ping § ``",
                "on it: systemctl status x on each § on it: systemctl status x on each § ``",
                "name it: pveum user modify a --comment 'runs on ci and it' § name it § pveum user modify a --comment 'runs on ci and it'",
                "when done: ha-manager remove vm:1 § when done § ha-manager remove vm:1",
                "then try again: git pull § then try again § git pull",
                "extend the pool: lvextend -L +1G VG/POOL § extend the pool § lvextend -L +1G VG/POOL",
                "if it is wrong, add: --ignore-fault 'a=b: c' § if it is wrong, add § --ignore-fault 'a=b: c'",
                "mount the share § mount the share § ``",
                "an open quote: cat 'a § an open quote: cat 'a § ``",
            })
    void commandFollowsColonOrIsEntireLine(String step, String prose, String copy) {
        AdviceLayout advice = AdviceLayout.of(step);
        assertThat(advice.instruction()).isEqualTo(prose);
        assertThat(advice.command()).isEqualTo(copy);
    }

    @Test
    void commandWithEnvironmentVariableIsKeptOnOneLine() {
        String command = "useradd -m sam && echo 'a b' | EDITOR=tee visudo -f /etc/sudoers.d/sam";
        assertThat(AdviceLayout.of(command)).isEqualTo(new AdviceLayout("", command));
    }
}
