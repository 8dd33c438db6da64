package holdfast.operation.journal;

import holdfast.remote.remedy.Effect;
import java.util.List;
import java.util.Locale;

/** The field {@code kind} of a command in a journal, which summarizes its effects. */
enum StepKind {
    CREATE_ACCOUNT,
    ADD_ROLE,
    DELETE_ROLE,
    ADD_PERMISSION,
    OTHER;

    static StepKind of(List<Effect> effects) {
        return effects.stream()
                .map(effect -> switch (effect.kind()) {
                    case ACCOUNT -> effect.isReversed() ? OTHER : CREATE_ACCOUNT;
                    case ROLE -> effect.isReversed() ? DELETE_ROLE : ADD_ROLE;
                    case PERMISSION -> effect.isReversed() ? OTHER : ADD_PERMISSION;
                    default -> OTHER;
                })
                .sorted()
                .findFirst()
                .orElse(OTHER);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
