package holdfast.checks.access;

import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.model.access.Realm;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.stream.Collectors;

/** Without verified TLS, an attacker between a node and its directory server can read passwords or forge logins. */
@CheckInfo(
        id = "access.realm-encryption",
        title = "LDAP and AD realms use TLS with certificate verification",
        problem = "An LDAP or AD realm does not use TLS with certificate verification",
        severity = Severity.HIGH,
        tags = {"realms", "tls"},
        references = {
            "Proxmox VE Administration Guide, User Management, Authentication Realms",
            "pve-access-control src/PVE/Auth/LDAP.pm: mode is ldap, and verify off, unless they are set"
        })
public final class RealmEncryption implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.REALMS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        List<Realm> realms = access.files().realms().values().stream()
                .filter(Realm::isDirectory)
                .toList();
        if (realms.isEmpty()) {
            return notApplicable("no LDAP or AD realm is configured");
        }
        List<Violation> insecure = realms.stream()
                .filter(realm -> realm.mode().equals("ldap") || !realm.flag("verify"))
                .map(RealmEncryption::violationOf)
                .toList();
        if (insecure.isEmpty()) {
            return pass(
                    "%s",
                    realms.stream()
                            .map(realm -> "%s: %s, verified".formatted(realm.name(), realm.mode()))
                            .collect(Collectors.joining("; ")));
        }
        return AdvisedRemedy.refused(
                        "all users of the realm would be locked out if the directory server does not support TLS or a node does not trust its CA")
                .on(failFor("realms where an attacker could intercept passwords or forge directory responses", insecure)
                        .expected("mode ldaps or ldap+starttls, and verify 1"));
    }

    private static Violation violationOf(Realm realm) {
        boolean clear = realm.mode().equals("ldap");
        String server = realm.option("server1").orElse("SERVER");
        String port = realm.option("port").filter(number -> clear).isPresent() ? " --port 636" : "";
        String authority = realm.option("capath").orElse("/etc/ssl/certs");
        boolean startTls = realm.mode().equals("ldap+starttls");
        String testCommand = "openssl s_client -connect %s%s -verify_return_error -CApath %s </dev/null"
                .formatted(
                        PveumAdvice.quote(server + ":"
                                + (clear ? "636" : realm.option("port").orElse(startTls ? "389" : "636"))),
                        startTls ? " -starttls ldap" : "",
                        PveumAdvice.quote(authority));
        return violation(
                Fault.of("unverified-directory", realm.name())
                        .with("type", realm.type())
                        .with("server1", realm.option("server1").orElse(""))
                        .with("mode", realm.mode())
                        .with("verify", realm.flag("verify")),
                "%s (%s)".formatted(realm.name(), clear ? "unencrypted" : "certificate not verified"),
                "domains.cfg: realm %s, %s, server %s, mode %s, verify %s"
                        .formatted(realm.name(), realm.type(), server, realm.mode(), realm.flag("verify") ? "1" : "0"),
                "make sure that an administrator in another realm can log in",
                "verify that each node trusts the server's certificate: " + testCommand,
                "then run on one node: %s && pveum realm modify %s --mode %s --verify 1%s"
                        .formatted(
                                testCommand,
                                PveumAdvice.quote(realm.name()),
                                clear ? "ldaps" : PveumAdvice.quote(realm.mode()),
                                port),
                "if you use a private CA, add it to /usr/local/share/ca-certificates on every node and run update-ca-certificates");
    }
}
