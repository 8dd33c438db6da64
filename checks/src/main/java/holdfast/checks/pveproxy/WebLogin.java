package holdfast.checks.pveproxy;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a login to the web interface needs besides a responding API. No login is attempted.
 *
 * @param pageFault why the login page does not work; empty if it does
 * @param lostScripts the scripts of the web interface that are missing or empty
 * @param futureKeyDate the date of the key that signs tickets, if that is more than five minutes ahead. Proxmox VE
 *     accepts a ticket only for the key's age plus five minutes (pve-access-control, AccessControl.pm).
 */
record WebLogin(
        Reading<Optional<String>> pageFault,
        Reading<List<String>> lostScripts,
        Reading<Optional<String>> futureKeyDate,
        boolean isClockSynchronized,
        ApiDiagnosis diagnosis) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_FILE_LENGTH = 200;

    private static final String KEY = "/etc/pve/authkey.pub";

    private static final Pattern PAGE =
            Pattern.compile("HTTP/1\\.[01] (?<status>\\d{3}[^\\n]*)\\n(?<script>with|without) script");

    private static final Pattern AHEAD = Pattern.compile("ahead (?<date>\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d)");

    static Probe<WebLogin> probe(int port) {
        return Probe.command(
                        "proxmox.web-login",
                        Sections.SHELL + ApiEndpoint.address(port) + ScriptFile.beside(WebLogin.class, "web-login.sh"),
                        Duration.ofSeconds(20),
                        output -> parse(Sections.parse(output.stdout())))
                .withSources("The login page, without a login, and the date of `/etc/pve/authkey.pub`. For the advice:"
                        + " `/etc/default/pveproxy`, `ip addr` and `journalctl`");
    }

    private static WebLogin parse(Sections sections) {
        return new WebLogin(
                sections.text("page").then(WebLogin::pageFault),
                lostScripts(sections),
                sections.text("ticket-key").then(WebLogin::futureKeyDate),
                sections.text("synchronized").isKnown(),
                ApiDiagnosis.parse(sections));
    }

    private static Reading<Optional<String>> pageFault(String response) {
        Matcher page = PAGE.matcher(response);
        if (!page.matches()) {
            return Reading.unknown("%s", Clean.line(response, TextSize.VALUE));
        }
        String status = Clean.line(page.group("status"), TextSize.VALUE);
        if (status.startsWith("5")) {
            return Reading.known(Optional.of("the login page returns HTTP " + status));
        }
        if (!status.equals("200 OK")) {
            return Reading.unknown("unexpected HTTP status %s", status);
        }
        boolean hasScript = page.group("script").equals("with");
        return Reading.known(
                hasScript
                        ? Optional.empty()
                        : Optional.of("the login page does not load pvemanagerlib.js, and therefore stays blank"));
    }

    private static Reading<List<String>> lostScripts(Sections sections) {
        if (sections.section("lost-scripts").isEmpty()) {
            return Reading.known(List.of());
        }
        return sections.text("lost-scripts")
                .map(text -> text.lines()
                        .map(file -> Clean.line(file, FINGERPRINT_FILE_LENGTH))
                        .toList());
    }

    private static Reading<Optional<String>> futureKeyDate(String state) {
        Matcher ahead = AHEAD.matcher(state);
        if (ahead.matches()) {
            return Reading.known(Optional.of(ahead.group("date")));
        }
        boolean isUsable = state.equals("current") || state.equals("missing");
        return isUsable
                ? Reading.known(Optional.empty())
                : Reading.unknown("unrecognized input: %s", Clean.line(state, TextSize.VALUE));
    }

    /** Returns the result for a node whose API has passed. */
    Verdict evaluate(Verdict.Pass api, String pageUrl) {
        List<Fault> faults = faults();
        if (!faults.isEmpty()) {
            String message = faults.stream().map(Fault::text).collect(Collectors.joining("; "));
            return FaultId.addTo(Verdict.fail("%s", message), faults.stream().map(Fault::id))
                    .expected("a login page, and sessions that last")
                    .actual(message)
                    .advice(faults.stream()
                            .flatMap(fault -> fault.advice().stream())
                            .toList());
        }
        if (pageFault instanceof Reading.Unknown(var why)) {
            return Verdict.unknown("the login page could not be tested: %s", why);
        }
        if (lostScripts instanceof Reading.Unknown(var why)) {
            return Verdict.unknown("the scripts of the web interface could not be checked: %s", why);
        }
        if (futureKeyDate instanceof Reading.Unknown(var why)) {
            return Verdict.unknown("the date of %s could not be read: %s", KEY, why);
        }
        return api.evidence("the login page is served", "curl -ki " + pageUrl)
                .evidence("the ticket key is not dated in the future", "stat " + KEY);
    }

    private record Fault(FaultId id, String text, List<CharSequence> advice) {}

    private List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();
        pageFault.orElse(Optional.empty()).map(WebLogin::brokenPage).ifPresent(faults::add);
        lostScripts
                .toOptional()
                .filter(files -> !files.isEmpty())
                .map(WebLogin::missingScripts)
                .ifPresent(faults::add);
        futureKeyDate.orElse(Optional.empty()).map(this::keyInFuture).ifPresent(faults::add);
        return faults;
    }

    private static Fault brokenPage(String text) {
        return new Fault(FaultId.of("login-page"), text, restorePage());
    }

    private static Fault missingScripts(List<String> files) {
        String text = "the web interface stays blank, because a script is missing or empty: " + Plural.list(files, 2);
        Advice reinstall =
                Advice.onNode("restore the scripts", "apt install --reinstall pve-manager proxmox-widget-toolkit");
        return new Fault(FaultId.of("lost-script"), text, List.of(reinstall.loading(Service.PVEPROXY.reload())));
    }

    private Fault keyInFuture(String date) {
        String text =
                "every web session ends after five minutes, because the ticket key %s is dated %s, which is in the future"
                        .formatted(KEY, date);
        return new Fault(FaultId.of("ticket-key-in-future"), text, List.of(correctKeyDate()));
    }

    /** The package's installation script reloads pveproxy. */
    private static List<CharSequence> restorePage() {
        Advice reinstall = Advice.onNode(
                "restore the page's template, which a theme may have edited", "apt install --reinstall pve-manager");
        return List.of(
                reinstall.loading(Service.PVEPROXY.reload()),
                Advice.onNode(
                        "if the page stays broken, find the apt hook that applies the theme again, remove it, and reinstall once more",
                        "grep -r Post-Invoke /etc/apt/apt.conf.d"));
    }

    /** If it is the clock that is wrong, touch would date the key back, and the other members would reject its tickets. */
    private Advice correctKeyDate() {
        return isClockSynchronized
                ? Advice.onNode(
                        "the clock is synchronized, so date the keys to now, on one node",
                        "touch -c %1$s %1$s.old".formatted(KEY))
                : Advice.holdfast(
                        "the clock may be wrong, so synchronize it first, and then scan again",
                        "fix --checks time.synchronized");
    }
}
