package holdfast.checks.certificate;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.AutomaticRenewal;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The advice for a certificate that can expire between two runs of {@code pve-daily-update.timer}. */
final class RenewalTimerAdvice {

    /** The number of runs that a certificate should get while it is due, so that one can fail. */
    private static final int RUNS = 3;

    private static final int MAX_HOURS = 12;

    private RenewalTimerAdvice() {}

    static Remedy.Refused of(AutomaticRenewal renewal) {
        List<CharSequence> steps = new ArrayList<>();
        long hours = Math.min(MAX_HOURS, renewal.window().dividedBy(RUNS).toHours());
        if (hours > 0) {
            steps.add(Advice.onNode("run the timer every " + Plural.count(hours, "hour"), setInterval(hours)));
        }
        String longer = "configure the CA to issue certificates with a longer lifetime, and renew this one";
        steps.add(steps.isEmpty() ? longer : Advice.or(longer));
        return new Remedy.Refused(
                "the timer runs too rarely for this certificate, which one renewal does not change",
                steps,
                Optional.empty());
    }

    private static String setInterval(long hours) {
        return "printf '[Timer]\\nOnCalendar=\\nOnCalendar=0/%d:00\\nRandomizedDelaySec=10min\\n'".formatted(hours)
                + " | install -D -m 644 /dev/stdin /etc/systemd/system/pve-daily-update.timer.d/zz-renewal.conf"
                + " && systemctl daemon-reload && systemctl restart pve-daily-update.timer";
    }

    /** Describes a time in full days, or in a smaller unit if it is short. */
    static String describe(Duration time) {
        if (time.toHours() == 0) {
            return Plural.count(time.toMinutes(), "minute");
        }
        return time.toDays() < 2 ? Plural.count(time.toHours(), "hour") : Plural.count(time.toDays(), "day");
    }
}
