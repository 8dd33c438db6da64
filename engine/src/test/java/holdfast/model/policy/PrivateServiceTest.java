package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrivateServiceTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            protocol: tcp, ports: [80, "6000:6010"], from: [10.0.0.1] | []
            protocol: 112, from: [10.0.0.0/24]                        | []
            protocol: tcp, from: [10.0.0.1]                           | needs 'ports'
            protocol: vrrp, ports: [1], from: [10.0.0.1]              | remove 'ports'
            protocol: tcp, ports: [80], from: []                      | has no source
            protocol: tcp, ports: [70000], from: [10.0.0.1]           | 70000
            protocol: tcp, ports: ["90:80"], from: [10.0.0.1]         | 90:80
            protocol: "tcp -j x", ports: [80], from: [10.0.0.1]       | tcp -j x
            protocol: gre, from: [0.0.0.0/1, 128.0.0.0/1]             | open to every address
            """)
    void entryIsValidated(String entry, String expected) {
        Problems problems = new Problems();

        Policies.of(
                Yaml.read("policy", "firewall: { private_services: [{ %s }] }".formatted(entry), problems)
                        .orElseThrow(),
                problems);

        assertThat(problems.list().toString()).contains(expected);
    }
}
