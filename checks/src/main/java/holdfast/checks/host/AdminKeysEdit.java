package holdfast.checks.host;

import holdfast.base.text.PublicKeyLine;
import holdfast.remote.remedy.Edit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Adds keys to an administrator's key file, and removes others. */
record AdminKeysEdit(List<PublicKeyLine> added, List<String> removed) implements Edit {

    @Override
    public String apply(Optional<String> current) {
        String kept = PublicKeyLine.without(current.orElse(""), removed);
        return kept
                + (kept.isEmpty() || kept.endsWith("\n") ? "" : "\n")
                + added.stream().map(key -> key.text() + "\n").collect(Collectors.joining());
    }

    @Override
    public String purpose() {
        return "remove the keys " + String.join(", ", removed)
                + added.stream().map(key -> ", and add " + key.text()).collect(Collectors.joining());
    }

    @Override
    public boolean followsLinks() {
        return false;
    }
}
