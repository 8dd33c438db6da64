package holdfast.checks.firewall;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.checks.firewall.FirewallEdit.SetOption;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallLines.Line;
import holdfast.remote.remedy.EditException;
import java.util.Optional;
import java.util.stream.Collectors;

/** Any {@code cluster.fw} can be parsed; an edit takes effect, is idempotent, and preserves the rules. */
public final class FirewallFileFuzz {

    private FirewallFileFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        for (Kind kind : Kind.values()) {
            FirewallFile file = FirewallFile.parse(kind, text);
            require(
                    FirewallLines.of(kind, text).all().stream()
                            .map(Line::raw)
                            .collect(Collectors.joining())
                            .equals(text),
                    "the joined lines equal the file");
            try {
                SetOption on = new SetOption(kind, "enable", "1");
                String edited = on.apply(Optional.of(text));
                FirewallFile after = FirewallFile.parse(kind, edited);
                require(after.number("enable").equals(Optional.of(1L)), "the edit enables the firewall");
                require(on.apply(Optional.of(edited)).equals(edited), "the edit is idempotent");
                require(after.rules().size() == file.rules().size(), "no rule is lost");
                require(after.sets().keySet().equals(file.sets().keySet()), "no set is lost");
            } catch (EditException e) {
                require(e.getMessage() != null, "a rejected edit has a reason");
            }
        }
    }
}
