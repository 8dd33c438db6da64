package holdfast.checks.access;

import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.access.common.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.model.access.SecondFactors;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Certificates;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A browser uses a WebAuthn key only for the domain it was registered for, and only with a trusted certificate for that
 * name.
 */
@CheckInfo(
        id = "access.webauthn",
        title = "The WebAuthn settings match the members' certificates",
        problem = "The WebAuthn settings do not match the web interface's host name",
        severity = Severity.MEDIUM,
        tags = {"second-factor", "tls"},
        references = {
            "Proxmox VE Administration Guide, User Management, Two-Factor Authentication, WebAuthn",
            "W3C Web Authentication Level 2, 5.1.2: the RP ID is the origin's domain or a parent domain",
            "pve-access-control src/PVE/AccessControl.pm, configure_u2f_and_wa()"
        })
public final class Webauthn implements AccessCheck {

    /** The behavior changed in proxmox-tfa 6.0.5. */
    static final String WITHOUT_SETTING =
            "without another factor, older versions accept the password alone, and newer ones refuse the login";

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_CERTIFICATES;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.WEBAUTHN), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        if (access.files().webauthn() instanceof Reading.Unknown<Map<String, String>>(var why)) {
            return unknown("the webauthn setting of datacenter.cfg could not be read: %s", why);
        }
        if (access.files().factors() instanceof Reading.Unknown<SecondFactors>(var why)) {
            return unknown("the users' WebAuthn keys could not be read: %s", why);
        }
        Map<String, String> setting = access.files().webauthn().orElse(Map.of());
        List<String> users = access.files()
                .factors()
                .map(factors -> access.config().users().keySet().stream()
                        .filter(user -> factors.of(user).has("webauthn"))
                        .toList())
                .orElse(List.of());
        if (setting.isEmpty()) {
            return users.isEmpty()
                    ? nothingToExamine("no user has a WebAuthn key, and datacenter.cfg has no webauthn setting")
                    : mismatch(
                                    "datacenter.cfg has no webauthn setting, so the WebAuthn keys of %s cannot be used; %s"
                                            .formatted(names(users), WITHOUT_SETTING),
                                    "none",
                                    setting,
                                    List.of())
                            .comparedOn("keys-without-setting", users);
        }
        return evaluate(access, setting);
    }

    private static Verdict evaluate(Access access, Map<String, String> setting) {
        String id = setting.getOrDefault("id", "").toLowerCase(Locale.ROOT);
        Optional<String> origin = Optional.ofNullable(setting.get("origin"));
        Optional<String> host = origin.flatMap(Webauthn::host);
        if (origin.isPresent() && host.isEmpty()) {
            return mismatch("the WebAuthn origin is not a valid HTTPS URL", origin.get(), setting, List.of())
                    .comparedOn("invalid-origin");
        }
        if (!id.matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?") || id.matches("[0-9.]+")) {
            return mismatch(
                            "the WebAuthn ID is not a valid host name; browsers do not accept IP addresses",
                            id.isEmpty() ? "no ID" : id,
                            setting,
                            List.of())
                    .comparedOn("invalid-id");
        }
        if (host.filter(name -> !isBelow(name, id)).isPresent()) {
            return mismatch(
                            "the WebAuthn ID %s is neither the origin's host name %s nor a parent domain of it"
                                    .formatted(id, host.get()),
                            id,
                            setting,
                            List.of())
                    .comparedOn("origin-outside-id");
        }
        List<String> evidence = new ArrayList<>();
        List<String> unread = new ArrayList<>(access.cluster().unreadable().keySet());
        List<String> servedNames = new ArrayList<>();
        boolean fits = false;
        for (Map.Entry<String, Access.Facts> member : access.facts().entrySet()) {
            switch (member.getValue().certificates().then(Certificates::served)) {
                case Reading.Unknown<Certificates.Certificate>(var why) ->
                    unread.add("%s (%s)".formatted(member.getKey(), why));
                case Reading.Known<Certificates.Certificate>(var served) -> {
                    evidence.add("%s serves a certificate for %s"
                            .formatted(member.getKey(), served.names().isEmpty() ? "no name" : names(served.names())));
                    served.names().forEach(name -> servedNames.add(member.getKey() + ":" + name));
                    fits |= served.names().stream()
                            .map(name -> name.toLowerCase(Locale.ROOT))
                            .anyMatch(name -> host.isPresent() ? covers(name, host.get()) : isBelow(name, id));
                }
            }
        }
        if (!unread.isEmpty()) {
            return unknown("the certificate of %s could not be read", names(unread));
        }
        return fits
                ? pass("a member's certificate covers the WebAuthn domain %s", host.orElse(id))
                : mismatch(
                                "no member serves a certificate for the WebAuthn domain %s"
                                        .formatted(host.orElse(id + " or a subdomain")),
                                "certificates for other names",
                                setting,
                                evidence)
                        .comparedOn("no-certificate")
                        .comparedOn("served-name", servedNames);
    }

    private static Verdict.Fail mismatch(
            String because, String actual, Map<String, String> setting, List<String> evidence) {
        List<String> lines = new ArrayList<>();
        lines.add("datacenter.cfg: webauthn %s"
                .formatted(
                        setting.isEmpty()
                                ? "is not set"
                                : setting.entrySet().stream()
                                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                                        .collect(Collectors.joining(","))));
        lines.addAll(evidence);
        return Verdict.fail("%s", because)
                .expected(
                        "a WebAuthn ID that matches the web interface's host name or a parent domain, and a certificate for that host name")
                .actual(actual)
                .evidence(lines)
                .comparedOn(
                        "setting",
                        setting.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + entry.getValue())
                                .toList())
                .advice(
                        "before changing the ID, make sure that each user has another second factor or recovery keys: all WebAuthn keys must be registered again",
                        "configure WebAuthn, replacing HOST with the host name that users enter in the browser: pvesh set /cluster/options --webauthn 'rp=NAME,origin=https://HOST:8006,id=HOST'",
                        "install a certificate for that host name: see certificate.served");
    }

    /** Extracts the host name from an origin such as {@code https://pve.example.com:8006}. */
    private static Optional<String> host(String origin) {
        java.util.regex.Matcher matcher = ORIGIN.matcher(origin.toLowerCase(Locale.ROOT));
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    private static final Pattern ORIGIN = Pattern.compile("https://([a-z0-9][a-z0-9.-]*)(:\\d{1,5})?/?");

    private static boolean isBelow(String host, String domain) {
        return host.equals(domain) || host.endsWith("." + domain);
    }

    /** A wildcard matches exactly one label (RFC 9525, 6.3). */
    private static boolean covers(String name, String host) {
        int dot = host.indexOf('.');
        return name.equals(host)
                || (name.startsWith("*.") && dot > 0 && name.substring(1).equals(host.substring(dot)));
    }
}
