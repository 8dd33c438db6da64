package holdfast.cli.init;

import holdfast.base.text.Clean;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Text;
import java.util.LinkedHashMap;
import java.util.Map;

/** The decisions that have a safe recommendation. One answer accepts them all. */
final class Recommendations {

    private final Prompts prompts;
    private final Map<String, String> byTopic = new LinkedHashMap<>();

    Recommendations(Prompts prompts) {
        this.prompts = prompts;
    }

    void add(String topic, String recommendation) {
        byTopic.put(Clean.line(topic, 80), Clean.line(recommendation, 400));
    }

    /** Shows the list, and returns whether it was accepted. A single decision keeps its own prompt. */
    boolean confirm() {
        if (!prompts.enabled() || byTopic.size() < 2) {
            return false;
        }
        int width = byTopic.keySet().stream().mapToInt(String::length).max().orElseThrow();
        prompts.terminal().out().println();
        prompts.terminal().say("Recommended settings:");
        byTopic.forEach((topic, text) -> Text.wrap(
                        "  " + Text.pad(topic, width + 2),
                        text,
                        prompts.terminal().columns())
                .forEach(prompts.terminal().out()::println));
        return prompts.confirm("Accept these settings? With 'no', init asks about each.", true);
    }
}
