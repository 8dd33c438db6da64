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

    /** Returns the items that one file has at the place of an entry. */
    List<Value> items(int index, PolicyEntry entry) {
        return YamlEditor.find(texts.get(index), entry.path()).orElse(null) instanceof Value.Sequence list
                ? list.items()
                : List.of();
    }

    /** Returns the items that any file or override has for the key of an entry. */
    List<Value> items(PolicyEntry entry) {
        List<Value> all = new ArrayList<>();
        for (int index = 0; index < texts.size(); index++) {
            for (PolicyTarget layer : layers(index)) {
                all.addAll(items(index, entry.on(layer)));
            }
        }
        return all;
    }

    /** Whether any file has a value at the place of an entry, even for an unknown key. */
    public boolean has(PolicyEntry entry) {
        return texts.stream()
                .anyMatch(text -> YamlEditor.find(text, entry.path()).isPresent());
    }

    /** The editor writes YAML, which would make a JSON file invalid. */
    boolean isEditable(int index) {
        return !texts.get(index).stripLeading().startsWith("{")
                && !names.get(index).endsWith(".json");
    }
}
