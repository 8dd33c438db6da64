package holdfast.checks;

import holdfast.checks.sshd.SshdFact;
import holdfast.fact.Fact;
import holdfast.fact.linux.AccountsFact;
import holdfast.fact.linux.CommandFact;
import holdfast.fact.linux.FileFact;
import holdfast.fact.linux.SettingFact;
import java.util.List;

/** The kinds of facts that check files can use. */
public final class Facts {

    public static final List<Fact<?>> ALL =
            List.of(new CommandFact(), new FileFact(), new SettingFact(), new SshdFact(), new AccountsFact());

    private Facts() {}
}
