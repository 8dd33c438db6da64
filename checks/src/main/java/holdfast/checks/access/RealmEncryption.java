package holdfast.checks.access;

import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.model.access.Realm;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Without verified TLS, an attacker between a node and its directory server can read passwords or forge logins. */
@CheckInfo(
        id = "access.realm-encryption",
        title = "LDAP, AD and OpenID realms use TLS with certificate verification",
        problem = "An LDAP, AD or OpenID realm does not use TLS with certificate verification",
        severity = Severity.HIGH,
        tags = {"realms", "tls"},
        references = {
            "Proxmox VE Administration Guide, User Management, Authentication Realms",
            "pve-access-control src/PVE/Auth/LDAP.pm: mode is ldap, and verify off, unless they are set"
        },
        headlines = {
            @Headline(
                    subject = "unencrypted-issuer|unverified-directory .*mode=ldap",
                    text = "A realm's connection is not encrypted"),
            @Headline(subject = "unverified-directory", text = "A realm does not verify its server's certificate")
        })
public final class RealmEncryption implements AccessCheck {

    private static final String ISSUER = "issuer-url";
    private static final String OTHER_REALM = "make sure that an administrator in another realm can log in";

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.REALMS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        List<Realm> realms = access.files().realms().values().stream()
                .filter(realm -> realm.isDirectory() || realm.option(ISSUER).isPresent())
                .toList();
        if (realms.isEmpty()) {
            return nothingToExamine("no LDAP, AD or OpenID realm is configured");
        }
        List<Violation> insecure = realms.stream()
                .filter(realm -> realm.isDirectory()
                        ? realm.mode().equals("ldap") || !realm.flag("verify")
                        : !realm.option(ISSUER).orElse("").matches("(?i)https://.*"))
                .map(realm -> realm.isDirectory() ? violationOf(realm) : unencryptedIssuer(realm))
                .toList();
        if (insecure.isEmpty()) {
            return pass(
                    "%s",
                    realms.stream()
                            .map(realm -> "%s: %s, verified"
                                    .formatted(realm.name(), realm.isDirectory() ? realm.mode() : "https"))
                            .collect(Collectors.joining("; ")));
        }
        return AdvisedRemedy.refused(
                        "all users of the realm would be locked out if its server does not support TLS or a node does not trust its CA")
                .on(failFor("realms where an attacker could intercept passwords or forge directory responses", insecure)
                        .expected("mode ldaps or ldap+starttls, and verify 1; for OpenID, an https issuer"));
    }

    private static Violation violationOf(Realm realm) {
        boolean clear = realm.mode().equals("ldap");
        String server = realm.option("server1").orElse("SERVER");
        // A global catalog has its own TLS port, and port 636 would not find the users of other domains.
        String port = clear
                ? realm.option("port").orElse("").equals("3268") ? "3269" : "636"
                : realm.option("port").orElse(realm.mode().equals("ldaps") ? "636" : "389");
        String testCommand = PveumAdvice.chain(Stream.concat(Stream.of(server), realm.option("server2").stream())
                .map(host -> test(realm, host, port))
                .toList());
        return violation(
                ViolationId.of("unverified-directory", realm.name())
                        .with("type", realm.type())
                        .with("server1", realm.option("server1").orElse(""))
                        .with("mode", realm.mode())
                        .with("verify", realm.flag("verify")),
                "%s (%s)".formatted(realm.name(), clear ? "unencrypted" : "certificate not verified"),
                "domains.cfg: realm %s, %s, server %s, mode %s, verify %s"
                        .formatted(realm.name(), realm.type(), server, realm.mode(), realm.flag("verify") ? "1" : "0"),
                OTHER_REALM,
                realm.option("capath")
                        .map(path -> "make sure that %s has the server's CA on every node"
                                .formatted(PveumAdvice.quote(path)))
                        .orElse(
                                "if you use a private CA, copy it to /usr/local/share/ca-certificates/NAME.crt on every node, and run: update-ca-certificates"),
                "verify that each node trusts the server's certificate: " + testCommand,
                "if that reports a mismatch, enter the names from the certificates, and scan again: pveum realm modify %s --server1 NAME%s"
                        .formatted(
                                PveumAdvice.quote(realm.name()),
                                realm.option("server2").isPresent() ? " --server2 NAME2" : ""),
                "then run on one node: %s && pveum realm modify %s --mode %s --verify 1%s --check-connection 1"
                        .formatted(
                                testCommand,
                                PveumAdvice.quote(realm.name()),
                                clear ? "ldaps" : PveumAdvice.quote(realm.mode()),
                                clear && realm.option("port").isPresent() ? " --port " + port : ""));
    }

    /** Verifies the chain and the name, as a login does. Like capath, -CAstore takes a file or a directory. */
    private static String test(Realm realm, String host, String port) {
        return "openssl s_client -connect %s%s -brief -verify_return_error %s %s -CAstore %s </dev/null"
                .formatted(
                        PveumAdvice.quote((host.contains(":") ? "[" + host + "]" : host) + ":" + port),
                        realm.mode().equals("ldap+starttls") ? " -starttls ldap" : "",
                        Cidr.parse(host).isPresent() ? "-verify_ip" : "-verify_hostname",
                        PveumAdvice.quote(host),
                        PveumAdvice.quote(realm.option("capath").orElse("/etc/ssl/certs")));
    }

    private static Violation unencryptedIssuer(Realm realm) {
        return violation(
                ViolationId.of("unencrypted-issuer", realm.name()),
                realm.name() + " (unencrypted OpenID issuer)",
                "domains.cfg: realm %s, openid, issuer-url without https".formatted(realm.name()),
                OTHER_REALM,
                "enable HTTPS at the provider, and verify on each node that it reports the new URL as its issuer: curl -fsS HTTPS_URL/.well-known/openid-configuration",
                "then run on one node: pveum realm modify %s --issuer-url HTTPS_URL"
                        .formatted(PveumAdvice.quote(realm.name())));
    }
}
