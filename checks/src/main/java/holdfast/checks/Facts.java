package holdfast.checks;

import holdfast.fact.Fact;
import java.util.List;

/** The kinds of facts that check files can use. */
public final class Facts {

    public static final List<Fact<?>> ALL = List.of();

    private Facts() {}
}
