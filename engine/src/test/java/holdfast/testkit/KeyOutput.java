package holdfast.testkit;

import static holdfast.testkit.SectionOutput.section;

/** Builds the output of the probe that compares keys with certificates. */
public final class KeyOutput {

    public static final String PROBE = "proxmox.certificate-keys";
    public static final String HEALTHY = of("matches", "unused", "matches");

    private KeyOutput() {}

    public static String of(String node, String custom, String authority) {
        return section("pveproxy-ssl.key", custom)
                + section("pve-ssl.key", node)
                + section("pve-root-ca.key", authority);
    }
}
