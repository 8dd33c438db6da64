package holdfast.checks.certificate;

import holdfast.model.proxmox.AutomaticRenewal;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether one readable certificate has enough time left.
 *
 * @param limits those for this certificate's lifetime
 * @param notice the policy's unscaled warning time, before which not even an overdue renewal is reported
 * @param renewal empty if Proxmox VE does not renew it
 */
record CertificateLife(
        Certificate certificate,
        ExpiryLimits limits,
        Duration notice,
        Optional<Reading<AutomaticRenewal>> renewal,
        Instant now) {

    enum State {
        VALID,
        EXPIRES_SOON,
        RENEWAL_OVERDUE,
        EXPIRES_BEFORE_NEXT_RUN,
        EXPIRED
    }

    Duration left() {
        return Duration.between(now, certificate.notAfter());
    }

    Optional<AutomaticRenewal> knownRenewal() {
        return renewal.flatMap(Reading::toOptional);
    }

    State state() {
        if (left().isNegative()) {
            return State.EXPIRED;
        }
        if (knownRenewal().isEmpty()) {
            // With an unknown rule, a certificate below the warning time may be healthy.
            return isBelow(renewal.isEmpty() ? limits.warn() : limits.fail()) ? State.EXPIRES_SOON : State.VALID;
        }
        AutomaticRenewal automatic = knownRenewal().get();
        boolean isReported = isBelow(automatic.schedule().isPresent() ? notice : limits.warn());
        if (isReported && automatic.isOverdue(now)) {
            return State.RENEWAL_OVERDUE;
        }
        return automatic.canExpireBeforeNextRun(now) ? State.EXPIRES_BEFORE_NEXT_RUN : State.VALID;
    }

    boolean fails() {
        return state() != State.VALID;
    }

    boolean isUrgent() {
        return isBelow(limits.fail())
                || knownRenewal()
                        .filter(automatic -> automatic.canExpireBeforeNextRun(now))
                        .isPresent();
    }

    boolean isWithinNotice() {
        return isBelow(notice);
    }

    /** Returns the state of a certificate with the same lifetime that Proxmox VE would get now. */
    State stateAfterRenewal() {
        return knownRenewal()
                .map(automatic -> automatic.renewedAt(now))
                .map(next ->
                        new CertificateLife(next.certificate(), limits, notice, Optional.of(Reading.known(next)), now))
                .map(CertificateLife::state)
                .orElse(State.VALID);
    }

    private boolean isBelow(Duration limit) {
        return left().compareTo(limit) < 0;
    }
}
