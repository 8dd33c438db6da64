package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoginExceptionsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.0.0.0/0                | 10.0.0.1    | every IPv4 address
            0.0.0.0/1, 128.0.0.0/2   | 192.0.0.0/2 | sshd.root_login: prohibit-password
            "::/1", "8000::/1"       | 10.0.0.1    | every IPv6 address
            0.0.0.0/1, 0.0.0.0/2     | 0.0.0.0/1   | []
            0.0.0.0/1, "::/1"        | 10.0.0.1    | []
            10.0.0.1                 | ''          | veeam has no source
            """)
    void sourcesMustBeSomeButNotAllAddresses(String root, String password, String expected) {
        String text = "sshd: { root_login_from: [%s], password_logins: [{ user: veeam, from: [%s] }] }"
                .formatted(root, password);
        Problems problems = new Problems();

        Policies.of(Yaml.read("policy", text, problems).orElseThrow(), problems);

        assertThat(problems.list().toString()).contains(expected);
    }
}
