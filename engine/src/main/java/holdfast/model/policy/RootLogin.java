package holdfast.model.policy;

import holdfast.base.text.Labelled;
import java.util.Locale;

/** The allowed root login over SSH, strictest first, so that {@code compareTo} ranks the values. */
public enum RootLogin implements Labelled {
    /** No root login. */
    NO,
    /** Key authentication only. */
    PROHIBIT_PASSWORD,
    /** Key or password authentication. */
    YES;

    /** Returns the value used in the policy and in sshd_config(5). */
    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
