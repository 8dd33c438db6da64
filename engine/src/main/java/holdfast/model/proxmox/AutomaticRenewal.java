package holdfast.model.proxmox;

import holdfast.model.proxmox.Certificates.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The renewal of one certificate by {@code pveupdate}.
 *
 * @param lead how long before its expiry the certificate is due
 * @param since the earliest time at which this node could have renewed it
 * @param schedule empty if the timer is stopped
 */
public record AutomaticRenewal(
        Certificate certificate, Duration lead, Instant since, Optional<UpdateSchedule> schedule) {

    public boolean isDue(Instant now) {
        return due().isBefore(now);
    }

    /** Whether the timer has had a complete run since the certificate became due. A stopped timer gets no time. */
    public boolean isOverdue(Instant now) {
        Instant waitingSince = Collections.max(List.of(due(), since));
        return schedule.map(runs -> waitingSince.plus(runs.longestWait()).isBefore(now))
                .orElse(isDue(now));
    }

    public boolean canExpireBeforeNextRun(Instant now) {
        return schedule.filter(runs -> certificate.notAfter().isBefore(runs.nextRunEnd(now)))
                .isPresent();
    }

    /** How long such a certificate is both due and valid. */
    public Duration window() {
        return Collections.min(List.of(lead, certificate.lifetime()));
    }

    /** Whether that window can fall between two runs of the timer. */
    public boolean canMissWindow() {
        return schedule.filter(runs -> window().compareTo(runs.longestWait()) < 0)
                .isPresent();
    }

    /** Returns the renewal of a certificate with the same lifetime that is issued at this time. */
    public AutomaticRenewal renewedAt(Instant now) {
        Certificate next = new Certificate(
                certificate.subject(),
                certificate.issuer(),
                now,
                now.plus(certificate.lifetime()),
                certificate.fingerprint(),
                certificate.names(),
                certificate.addresses());
        return new AutomaticRenewal(next, lead, now, schedule);
    }

    private Instant due() {
        return certificate.notAfter().minus(lead);
    }
}
