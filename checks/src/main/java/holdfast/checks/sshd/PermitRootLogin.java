package holdfast.checks.sshd;

import holdfast.base.text.Labelled;
import holdfast.model.policy.RootLogin;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.Locale;
import java.util.Optional;

/** The values of this sshd keyword, strictest first. A node can have one that no policy offers. */
public enum PermitRootLogin implements Labelled {
    NO,
    FORCED_COMMANDS_ONLY,
    PROHIBIT_PASSWORD,
    YES;

    static final String KEYWORD = "permitrootlogin";

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static PermitRootLogin of(RootLogin allowed) {
        return parse(allowed.label());
    }

    /** Returns the value for the clients that no other Match block selects. */
    static PermitRootLogin general(Sshd sshd) {
        return ownOverride(sshd)
                .or(() -> sshd.written().global(KEYWORD))
                .map(line -> parse(line.value()))
                .orElse(PROHIBIT_PASSWORD);
    }

    /** Returns the line with which holdfast's drop-in overrides the Match blocks of later files. */
    static Optional<ConfigLines.Line> ownOverride(Sshd sshd) {
        return sshd.written().lines().stream()
                .filter(line -> line.file().equals(SshRootLogin.DROP_IN)
                        && line.keyword().equals(KEYWORD))
                .filter(line -> line.match().equalsIgnoreCase("all"))
                .findFirst();
    }

    static PermitRootLogin parse(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "no" -> NO;
            case "forced-commands-only" -> FORCED_COMMANDS_ONLY;
            case "prohibit-password", "without-password" -> PROHIBIT_PASSWORD;
            case "yes" -> YES;
            default -> throw new IllegalArgumentException("PermitRootLogin has the unknown value " + value);
        };
    }

    boolean isStricterThan(PermitRootLogin other) {
        return compareTo(other) < 0;
    }

    /** Names this value as a loss, if the steps replace it with a looser one. */
    Remedy.Steps replacedBy(PermitRootLogin next, Remedy.Steps steps) {
        return isStricterThan(next)
                ? steps.given(Change.Precondition.ends(
                        "the restriction 'PermitRootLogin %s' for addresses that the policy does not list"
                                .formatted(label()),
                        ""))
                : steps;
    }
}
