package holdfast.checks;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.FakeSource;

/** The members pve1 (10.0.0.11) and pve2 (10.0.0.12), as the checks of other members read them. */
public final class Members {

    private Members() {}

    public static String list(String name) {
        return """
                {"nodename": "%s", "version": 3, "cluster": { "name": "c", "version": 2, "nodes": 2, "quorate": 1 },
                "nodelist": {
                  "pve1": { "id": 1, "online": 1, "ip": "10.0.0.11"},
                  "pve2": { "id": 2, "online": 1, "ip": "10.0.0.12"}
                }}
                """.formatted(name);
    }

    /** A member with its main address, and these further addresses in its configuration and in the kernel. */
    public static FakeSource member(int number, String configured, String present) {
        return new FakeSource()
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve" + number))
                .outputs("cluster.members", list("pve" + number))
                .outputs(
                        "network.addresses",
                        section("configured", "10.0.0.1" + number + "\n" + configured)
                                + section("present", present)
                                + section("finished", ""));
    }
}
