package holdfast.testkit;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Builds the output of the probe that reads the renewal rules. The default is Proxmox VE 8.4 with its own timer. */
public final class RenewalOutput {

    private static final DateTimeFormatter SYSTEMD = DateTimeFormatter.ofPattern(
                    "EEE yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private String state = "LoadState=loaded\nActiveState=active\nUnitFileState=enabled";
    private String calendar = "*-*-* 01:00:00";
    private String delay = "5h";
    private Instant nextStart = FakeSource.NOW.plus(Duration.ofHours(1));
    private String acmeLead = lead("acme-lead", Duration.ofDays(30));
    private String nodeLead = lead("node-lead", Duration.ofDays(14));
    private boolean renewsAuthority;
    private Instant authoritySince = FakeSource.NOW.minus(Duration.ofDays(100));

    public RenewalOutput timer(String load, String active, String unitFile) {
        state = "LoadState=%s\nActiveState=%s\nUnitFileState=%s".formatted(load, active, unitFile);
        return this;
    }

    public RenewalOutput schedule(String onCalendar, String randomDelay) {
        calendar = onCalendar;
        delay = randomDelay;
        return this;
    }

    public RenewalOutput nextStart(Instant start) {
        nextStart = start;
        return this;
    }

    public RenewalOutput acmeLead(Duration lead) {
        acmeLead = lead("acme-lead", lead);
        return this;
    }

    public RenewalOutput unrecognized() {
        acmeLead = section("acme-lead", "not recognized", 1);
        nodeLead = section("node-lead", "not recognized", 1);
        return this;
    }

    /** Makes the node renew and rotate its CA, as 9.3 does, and sets when the CA's file was written. */
    public RenewalOutput renewingAuthority(Instant since) {
        renewsAuthority = true;
        authoritySince = since;
        return this;
    }

    public String text() {
        String timer =
                "TimersCalendar={ OnCalendar=%s ; next_elapse=%s }\nAccuracyUSec=1min\nRandomizedDelayUSec=%s\n%s"
                        .formatted(calendar, SYSTEMD.format(nextStart), delay, state);
        return section("timer", timer)
                + section("wanted", "1")
                + acmeLead
                + nodeLead
                + (renewsAuthority ? lead("ca-lead", Duration.ofDays(732)) : absent("ca-lead"))
                + section("ca-since", Long.toString(authoritySince.getEpochSecond()))
                + section("ca-renew", renewsAuthority ? "1" : "0")
                + section("ca-rotate", renewsAuthority ? "1" : "0")
                + SectionOutput.finished();
    }

    private static String lead(String name, Duration lead) {
        return section(name, Long.toString(lead.toSeconds()));
    }
}
