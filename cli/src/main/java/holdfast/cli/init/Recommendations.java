package holdfast.cli.init;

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
        byTopic.put(topic, recommendation);
    }

    /** Shows the list, and returns whether it was accepted. A single decision keeps its own prompt. */
    boolean confirm() {
        if (!prompts.enabled() || byTopic.size() < 2) {
            return false;
        }
        int width = byTopic.keySet().stream().mapToInt(String::length).max().orElseThrow();
        prompts.terminal().out().blankLine();
        prompts.terminal().say("Recommended settings:");
        byTopic.forEach((topic, text) -> prompts.terminal().out().wrapped("  " + Text.pad(topic, width + 2), text));
        return prompts.confirm("Accept these settings? With 'no', init asks about each.", true);
    }
}
