package holdfast.checks;

import holdfast.fact.Fact;
import holdfast.fact.linux.CommandFact;
import holdfast.fact.linux.FileFact;
import java.util.List;

/** The kinds of facts that check files can use. */
public final class Facts {

    public static final List<Fact<?>> ALL = List.of(new CommandFact(), new FileFact());

    private Facts() {}
}
