package holdfast.inventory.ansible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Templates evaluate to the same text as in Ansible, or are rejected. */
final class JinjaTest {

    private static final Map<String, String> ENVIRONMENT = Map.of("FLEET_USER", "Ops", "FLEET_EMPTY", "");

    private static final Map<String, @Nullable Object> VARS = vars();

    private static Map<String, @Nullable Object> vars() {
        Map<String, @Nullable Object> vars = new LinkedHashMap<>();
        vars.put("user", "Ops");
        vars.put("padded", " 22 ");
        vars.put("port", 2222L);
        vars.put("on", true);
        vars.put("off", false);
        vars.put("blank", "");
        vars.put("nothing", null);
        vars.put("login", Map.of("name", "Eve", "ports", List.of(22L, 23L)));
        return vars;
    }

    private static String evaluate(String template) throws UnreadableValueException {
        return new Jinja(
                        name -> VARS.containsKey(name) ? VARS.get(name) : Jinja.undefined(name),
                        name -> Optional.ofNullable(ENVIRONMENT.get(name)))
                .evaluate(template);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "{{ user }}; Ops",
                "{{user|lower}}@{{ port }}; ops@2222",
                "{{ lookup('env', 'FLEET_USER') }}; Ops",
                "{{ lookup('env', 'FLEET_NONE') | default('root', true) }}; root",
                "{{ lookup(\"ansible.builtin.env\", \"FLEET_NONE\", default=\"root\") }}; root",
                "{{ gone.deeper['still'] | default(user | upper) }}; OPS",
                "{{ login.name }}{{ login['ports'][1] }}; Eve23",
                "{{ padded | int }}{{ 'x' | int(7) }}{{ padded | trim }}; 22722",
                "{{ nothing }}{{ nothing | upper }}{{ on }}; NONETrue",
                "a {{- user -}} b; aOpsb",
                "{{ (gone | d(nothing)) | d('x', boolean=True) }}; x",
                "no template {x}; no template {x}",
            })
    void variablesAndEnvironmentLookupsAreEvaluated(String template, String text) throws UnreadableValueException {
        assertThat(evaluate(template)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "{{ gone }}; is a template that refers to the undefined variable gone",
                "{{ login }}; is a template that evaluates to a map",
                "{{ user }; is a template with an unclosed \"{{\"",
                "{% if on %}x{% endif %}; is a template with a statement or a comment",
                "{{ lookup('pipe', 'id') }}; is a template that only Ansible can evaluate",
                "{{ user.__class__.__mro__ }}; is a template that only Ansible can evaluate",
                "{{ user[0] | default('x') }}; is a template that only Ansible can evaluate",
                "{{ login[1] | default('x') }}; is a template that only Ansible can evaluate",
                "{{ login[none] }}; is a template that only Ansible can evaluate",
                "{{ login[user] }}; is a template that refers to a map key that does not exist",
                "{{ login.ports[7] }}; is a template that refers to a list index that is out of range",
                "{{ user.upper() }}; is a template that only Ansible can evaluate",
                "{{ user | regex_replace('O', 'x') }}; is a template that only Ansible can evaluate",
                "{{ 'a' ~ 'b' }}; is a template that only Ansible can evaluate",
                "{{ user if on else '' }}; is a template that only Ansible can evaluate",
                "{{ range(9) }}; is a template that only Ansible can evaluate",
                "{{ 'open }}; is a template that only Ansible can evaluate",
            })
    void unsupportedTemplateIsRejectedWithReason(String template, String why) {
        assertThatThrownBy(() -> evaluate(template))
                .isInstanceOf(UnreadableValueException.class)
                .hasMessageStartingWith(why);
    }

    @Test
    void excessiveNestingIsRejected() {
        assertThatThrownBy(() -> evaluate("{{ " + "(".repeat(100_000) + "user }}"))
                .isInstanceOf(UnreadableValueException.class)
                .hasMessageContaining("nested too deeply");
    }

    /** Compares generated templates with Ansible's own templar. */
    @Test
    @Tag("ansible")
    void outputMatchesAnsible(@TempDir Path dir) throws IOException, InterruptedException {
        JsonMapper mapper = new JsonMapper();
        Random random = new Random(20261218);
        List<String> templates =
                Stream.generate(() -> template(random)).limit(600).toList();
        List<String> queries = new ArrayList<>();
        for (String template : templates) {
            queries.add(mapper.writeValueAsString(Map.of("vars", VARS, "template", template)));
        }
        List<String> results = AnsibleOracle.query(dir, "/ansible/templated.py", queries, ENVIRONMENT);

        int evaluated = 0;
        for (int i = 0; i < templates.size(); i++) {
            JsonNode result = mapper.readTree(results.get(i));
            Optional<String> text;
            try {
                text = Optional.of(evaluate(templates.get(i)));
                evaluated++;
            } catch (UnreadableValueException e) {
                text = Optional.empty();
            }
            assertThat(text)
                    .as(templates.get(i))
                    .isEqualTo(
                            result.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(result.get(0).asString()));
        }
        assertThat(evaluated).isGreaterThan(templates.size() / 3);
    }

    private static String template(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i <= random.nextInt(3); i++) {
            text.append(of(random, "", "a", " ", "x ", "{"))
                    .append(of(random, "{{ ", "{{", "{{- "))
                    .append(expression(random, 2))
                    .append(of(random, " }}", "}}", " -}}"));
        }
        return text + of(random, "", " ", "b", "}");
    }

    private static String expression(Random random, int depth) {
        String value = of(
                random,
                "user",
                "padded",
                "port",
                "on",
                "off",
                "blank",
                "nothing",
                "gone",
                "gone.x",
                "nothing.x",
                "login.gone",
                "login.ports[9]",
                "login.name",
                "login['ports'][0]",
                "'Lit'",
                "7",
                "lookup('env', 'FLEET_USER')",
                "lookup('env', 'FLEET_EMPTY')",
                "true",
                depth > 0 ? "(" + expression(random, depth - 1) + ")" : "None");
        StringBuilder out = new StringBuilder(value);
        for (int i = random.nextInt(3); i > 0; i--) {
            out.append(of(random, " | ", "|"))
                    .append(of(
                            random,
                            "lower",
                            "upper",
                            "trim",
                            "int",
                            "int(5)",
                            "default('d')",
                            "d(port, true)",
                            "default(" + (depth > 0 ? expression(random, depth - 1) : "user") + ", boolean=true)"));
        }
        return out.toString();
    }

    private static String of(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
