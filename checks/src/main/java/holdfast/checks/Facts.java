package holdfast.checks;

import holdfast.checks.sshd.SshdFact;
import holdfast.model.fact.Fact;
import holdfast.model.fact.linux.AccountsFact;
import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.model.fact.linux.ListeningFact;
import holdfast.model.fact.linux.ModuleFact;
import holdfast.model.fact.linux.MountFact;
import holdfast.model.fact.linux.PackageFact;
import holdfast.model.fact.linux.PamFact;
import holdfast.model.fact.linux.RoutingFact;
import holdfast.model.fact.linux.SearchFact;
import holdfast.model.fact.linux.SessionFact;
import holdfast.model.fact.linux.SettingFact;
import holdfast.model.fact.linux.SysctlFact;
import holdfast.model.fact.linux.UnitFact;
import java.util.List;

/** The kinds of facts that check files can use. */
public final class Facts {

    public static final List<Fact<?>> ALL = List.of(
            new AccountsFact(),
            new CommandFact(),
            new FileFact(),
            new ListeningFact(),
            new ModuleFact(),
            new MountFact(),
            new PackageFact(),
            new PamFact(),
            new RoutingFact(),
            new SearchFact(),
            new SessionFact(),
            new SettingFact(),
            new SshdFact(),
            new SysctlFact(),
            new UnitFact());

    private Facts() {}
}
