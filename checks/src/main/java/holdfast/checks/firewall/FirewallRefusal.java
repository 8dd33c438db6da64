package holdfast.checks.firewall;

import holdfast.remote.remedy.Remedy;

/** Aborts the planning of a fix. It never leaves this package. */
final class FirewallRefusal extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient Remedy.Refused refused;

    FirewallRefusal(String why, CharSequence... advice) {
        super(why);
        this.refused = Remedy.refused(why, advice);
    }

    Remedy.Refused refused() {
        return refused;
    }
}
