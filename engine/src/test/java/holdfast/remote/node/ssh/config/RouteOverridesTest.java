package holdfast.remote.node.ssh.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RouteOverridesTest {

    private static String route(String overrides, String... arguments) throws SshConfigException {
        SshEnvironment environment = new SshEnvironment(Path.of("/"), "", _ -> Optional.empty());
        SshArguments given = SshArguments.parse(List.of(arguments), "test", environment);
        return RouteOverrides.parse(overrides).orElseThrow().applyTo(given).settings().stream()
                .findFirst()
                .map(SshConfigLine::rest)
                .orElse("");
    }

    @Test
    void pairReplacesOnlyItsRoute() throws SshConfigException {
        assertThat(route("a:22=mine b:22=none", "-o", "ProxyJump=a:22")).isEqualTo("mine");
        assertThat(route("a:22=mine b:22=none", "-J", "b:22")).isEqualTo("none");
        assertThat(route("a:22=mine", "-J", "c:22")).isEqualTo("c:22");
        assertThat(route("a:22=mine")).isEmpty();
    }

    @Test
    void singleRouteAppliesToAllOtherHosts() throws SshConfigException {
        assertThat(route("ci@[2001:db8::1]:2222")).isEqualTo("ci@[2001:db8::1]:2222");
        assertThat(route("first,second", "-o", "ProxyCommand=tunnel %h")).isEqualTo("first,second");
        assertThat(route("other a:22=mine", "-J", "a:22")).isEqualTo("mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a=", "a=b=c", "a,", "a:70000", "-oProxyCommand=id"})
    void invalidTextIsRefused(String text) {
        assertThat(RouteOverrides.parse(text)).isEmpty();
    }
}
