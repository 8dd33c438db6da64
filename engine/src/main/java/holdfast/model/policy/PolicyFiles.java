package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlEditor;
import java.util.ArrayList;
import java.util.List;

/**
 * The texts of a project's policy files, lowest precedence first.
 *
 * @param names the path of each file
 */
public record PolicyFiles(List<String> names, List<String> texts) {

    public PolicyFiles {
        names = List.copyOf(names);
        texts = List.copyOf(texts);
    }

    PolicyFiles with(int index, String text) {
        List<String> all = new ArrayList<>(texts);
        all.set(index, text);
        return new PolicyFiles(names, all);
    }

    /** Reads them, and adds their errors to {@code problems}. */
    public Policies read(Problems problems) {
        List<Value> documents = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            Yaml.read(names.get(i), texts.get(i), problems).ifPresent(documents::add);
        }
        return Policies.of(documents, problems);
    }

    /** Returns the layers of one file, lowest precedence first. */
    List<PolicyTarget> layers(int index) {
        List<PolicyTarget> layers = new ArrayList<>(List.of(PolicyTarget.ALL));
        if (YamlEditor.find(texts.get(index), List.of(Policies.OVERRIDES)).orElse(null)
                instanceof Value.Mapping overrides) {
            overrides.entries().keySet().forEach(key -> layers.add(PolicyTarget.ofKey(key)));
        }
        return layers;
    }

    /** The editor writes YAML, which would make a JSON file invalid. */
    boolean isEditable(int index) {
        return !texts.get(index).stripLeading().startsWith("{")
                && !names.get(index).endsWith(".json");
    }
}
