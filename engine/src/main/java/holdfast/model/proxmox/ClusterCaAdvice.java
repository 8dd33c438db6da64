package holdfast.model.proxmox;

import holdfast.base.text.Manual;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The steps that renew or replace the cluster CA, with the commands that the node's release has. */
public final class ClusterCaAdvice {

    private static final Advice UPDATE_CLIENTS =
            Advice.of("give the new /etc/pve/pve-root-ca.pem to the clients that trust the cluster CA");

    private static final Advice RENEW_NODES =
            Advice.holdfast("then renew the node certificates that are due", "fix --checks certificate.expiry");

    private ClusterCaAdvice() {}

    /** Returns the steps for a CA that expires. They keep its key if the release can do that. */
    public static Remedy.Refused renewal(Reading<RenewalRules> rules) {
        if (!rules.matches(RenewalRules::renewsAuthority)) {
            return new Remedy.Refused(
                    rules.isKnown()
                            ? "this version of Proxmox VE cannot renew the cluster CA, and clients that trust it reject a new one"
                            : "holdfast could not determine whether this version of Proxmox VE can renew the cluster CA",
                    replacement(rules, "in a maintenance window"),
                    Optional.empty());
        }
        return Remedy.refused(
                "the cluster CA belongs to all members, and its clients need the renewed certificate",
                Advice.onNode("on one member, renew the CA with its existing key", "pvecm updatecerts"),
                UPDATE_CLIENTS,
                RENEW_NODES);
    }

    /** Returns the last resort for a damaged CA. The manual commands empty a certificate if they run out of order. */
    static Advice withoutBackup(Reading<RenewalRules> rules) {
        String when = "without a backup";
        return rules.matches(RenewalRules::rotatesAuthority)
                ? rotate(when + ", replace the CA, which its clients must then import again")
                : manual(when);
    }

    private static Advice rotate(String instruction) {
        return Advice.onNode(instruction, "pvecm ca rotate").loading(Service.PVEPROXY.reload());
    }

    private static Advice manual(String when) {
        return Advice.of("%s, replace the CA as %s describes"
                .formatted(when, Manual.page("reference/checks/certificate.expiry.md")));
    }

    /**
     * Returns the steps that replace the CA and its key.
     *
     * @param when starts the first step, such as "in a maintenance window"
     */
    public static List<Advice> replacement(Reading<RenewalRules> rules, String when) {
        if (!(rules instanceof Reading.Known<RenewalRules>(var known))) {
            return List.of(manual(when));
        }
        String instruction = when + ", replace the CA on one member";
        Stream<Advice> commands = known.rotatesAuthority()
                ? Stream.of(rotate(instruction))
                : Stream.of(
                        Advice.onNode(
                                        instruction,
                                        "mv --backup=numbered /etc/pve/pve-root-ca.pem /etc/pve/priv/pve-root-ca.key /root/; pvecm updatecerts && systemctl reload-or-restart pveproxy")
                                .loading(Service.PVEPROXY.reload()),
                        Advice.onNode(
                                        "then, on each other member",
                                        "pvecm updatecerts --force && systemctl reload-or-restart pveproxy")
                                .loading(Service.PVEPROXY.reload()));
        return Stream.concat(commands, Stream.of(UPDATE_CLIENTS)).toList();
    }
}
