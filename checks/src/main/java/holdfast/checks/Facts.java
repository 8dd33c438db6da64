package holdfast.checks;

import holdfast.checks.sshd.SshdFact;
import holdfast.fact.Fact;
import holdfast.fact.linux.AccountsFact;
import holdfast.fact.linux.CommandFact;
import holdfast.fact.linux.FileFact;
import holdfast.fact.linux.ListeningFact;
import holdfast.fact.linux.ModuleFact;
import holdfast.fact.linux.MountFact;
import holdfast.fact.linux.PackageFact;
import holdfast.fact.linux.PamFact;
import holdfast.fact.linux.RoutingFact;
import holdfast.fact.linux.SearchFact;
import holdfast.fact.linux.SessionFact;
import holdfast.fact.linux.SettingFact;
import holdfast.fact.linux.SysctlFact;
import holdfast.fact.linux.UnitFact;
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
