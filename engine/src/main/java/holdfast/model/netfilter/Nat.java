package holdfast.model.netfilter;

import holdfast.remote.probe.ScriptFile;

/** The shell functions that find the guests behind NAT, for the firewall fix and the health check. */
public final class Nat {

    public static final String FUNCTIONS = ScriptFile.beside(Nat.class, "nat.sh");

    private Nat() {}
}
