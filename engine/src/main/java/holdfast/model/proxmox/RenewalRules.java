package holdfast.model.proxmox;

import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * When and how a node renews certificates, as its own programs define it. A lead is how long before its expiry a
 * certificate is due. Each rule can be unknown on its own, so a release that changes one affects only that result.
 *
 * @param timer the timer that starts {@code pveupdate}
 * @param schedule its runs; empty if it is not active
 * @param acmeLead the lead of the current ACME certificate
 * @param nodeLead the lead of {@code pve-ssl.pem}
 * @param authorityLead the lead of the cluster CA; empty if {@code pveupdate} does not renew it
 * @param authoritySince when the CA or {@code pveupdate} was last replaced
 * @param renewsAuthority whether {@code pvecm updatecerts} renews a CA that is due, with the same key
 * @param rotatesAuthority whether {@code pvecm ca rotate} exists
 */
public record RenewalRules(
        ServiceUnit timer,
        Reading<Optional<UpdateSchedule>> schedule,
        Reading<Duration> acmeLead,
        Reading<Duration> nodeLead,
        Optional<Reading<Duration>> authorityLead,
        Instant authoritySince,
        boolean renewsAuthority,
        boolean rotatesAuthority) {

    public static final String PROBE_NAME = "proxmox.certificate-renewal";

    public static final Probe<RenewalRules> PROBE = Probe.recalling(
            Probe.command(
                            PROBE_NAME,
                            Perl.command(PerlScript.beside(RenewalRules.class, "certificate-renewal.pl")),
                            Duration.ofSeconds(15),
                            output -> of(Sections.parse(output.stdout()).finished()))
                    .withSources(
                            "When Proxmox VE renews certificates: `pve-daily-update.timer`, the code of `pveupdate`"
                                    + " and `pvecm`, and with ACME the module `PVE::Certificate`"),
            new CacheMode.Daily(output -> Sections.parse(output).all().values().stream()
                    .allMatch(section -> section.ok() || section.exit() == Sections.ABSENT)));

    /** A CA may date a certificate back, as Let's Encrypt does by an hour. */
    private static final Duration BACKDATING = Duration.ofHours(1);

    public Reading<AutomaticRenewal> ofAcme(Certificate certificate) {
        return renewal(certificate, acmeLead, certificate.notBefore().plus(BACKDATING));
    }

    public Reading<AutomaticRenewal> ofNode(Certificate certificate) {
        return renewal(certificate, nodeLead, certificate.notBefore().plus(BACKDATING));
    }

    /** A CA can have been due for years when an upgrade adds its renewal, or when it is restored from a backup. */
    public Optional<Reading<AutomaticRenewal>> ofAuthority(Certificate certificate) {
        return authorityLead.map(lead -> renewal(certificate, lead, authoritySince));
    }

    private Reading<AutomaticRenewal> renewal(Certificate certificate, Reading<Duration> lead, Instant since) {
        return lead.then(known -> schedule.map(runs -> new AutomaticRenewal(certificate, known, since, runs)));
    }

    private static RenewalRules of(Sections sections) {
        String properties = sections.required("timer");
        ServiceUnit timer = UnitProperties.of(properties).unit("pve-daily-update.timer", flag(sections, "wanted"));
        if (timer.active().isEmpty()) {
            throw new IllegalArgumentException("systemd reported no state for pve-daily-update.timer");
        }
        boolean neverRenewsAuthority = sections.file("ca-lead").matches(Optional::isEmpty);
        return new RenewalRules(
                timer,
                timer.isActive() ? UpdateSchedule.parse(properties).map(Optional::of) : Reading.known(Optional.empty()),
                lead(sections, "acme-lead"),
                lead(sections, "node-lead"),
                neverRenewsAuthority ? Optional.empty() : Optional.of(lead(sections, "ca-lead")),
                Instant.ofEpochSecond(sections.number("ca-since")),
                flag(sections, "ca-renew"),
                flag(sections, "ca-rotate"));
    }

    private static boolean flag(Sections sections, String name) {
        return sections.lines(name, "[01]").equals(List.of("1"));
    }

    private static Reading<Duration> lead(Sections sections, String name) {
        return sections.text(name)
                .then(text -> text.matches("\\d{1,12}")
                        ? Reading.known(Duration.ofSeconds(Long.parseLong(text)))
                        : Reading.unknown("%s is not a number", name));
    }
}
