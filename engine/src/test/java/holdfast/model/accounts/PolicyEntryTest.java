package holdfast.model.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PolicyEntryTest {

    @Test
    void entriesBecomeOneBlockWithEachHeadingOnce() {
        String advice = PolicyEntry.advice(List.of(
                "sshd.root_login_from: 192.0.2.1",
                PolicyEntry.service("tcp", 9100, List.of()),
                "sshd.password_logins: {user: a$1}",
                "sshd.root_login_from: 192.0.2.2"));
        assertThat(PolicyEntry.withBlock("a loss" + advice + "\nmore", step -> step))
                .isEqualTo("""
                a loss
                to keep it, add to the policy:
                  firewall:
                    private_services:
                      - {protocol: tcp, ports: [9100], from: [NETWORK]}
                  sshd:
                    password_logins:
                      - {user: a$1}
                    root_login_from:
                      - 192.0.2.1
                      - 192.0.2.2
                more""");
    }
}
