package holdfast.checks.access;

import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.violation;

import holdfast.access.Realm;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import java.util.List;
import java.util.stream.Collectors;

/** In clear text, or without verification, who stands between a node and its directory reads the passwords, or says who may log in. */
@CheckInfo(
        title = "Directory servers are asked over verified TLS",
        problem = "A directory server is asked without verified TLS",
        severity = Severity.HIGH,
        tags = {"realms", "tls"},
        references = {
            "Proxmox VE Administration Guide, User Management, Authentication Realms",
            "pve-access-control src/PVE/Auth/LDAP.pm: mode is ldap, and verify off, unless they are set"
        })
public final class RealmEncryption implements AccessCheck {

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access));
    }

    private static Verdict judge(Access access) {
        List<Realm> realms = access.files().realms().values().stream()
                .filter(Realm::isDirectory)
                .toList();
        if (realms.isEmpty()) {
            return notApplicable("no realm asks a directory server");
        }
        List<Violation> open = realms.stream()
                .filter(realm -> realm.mode().equals("ldap") || !realm.flag("verify"))
                .map(RealmEncryption::violationOf)
                .toList();
        if (open.isEmpty()) {
            return pass(
                    "%s",
                    realms.stream()
                            .map(realm -> "%s: %s, verified".formatted(realm.name(), realm.mode()))
                            .collect(Collectors.joining("; ")));
        }
        return Mending.refused(
                        "a directory that does not speak TLS, or whose CA a node does not know, would lock out everybody in the realm at once")
                .on(failFor("realms whose passwords can be read or whose answers can be forged on the way", open)
                        .expected("mode ldaps or ldap+starttls, and verify 1"));
    }

    private static Violation violationOf(Realm realm) {
        boolean clear = realm.mode().equals("ldap");
        String server = realm.option("server1").orElse("SERVER");
        String port = realm.option("port").filter(number -> clear).isPresent() ? " --port 636" : "";
        String authority = realm.option("capath").orElse("/etc/ssl/certs");
        boolean starting = realm.mode().equals("ldap+starttls");
        String trial = "openssl s_client -connect %s%s -verify_return_error -CApath %s </dev/null"
                .formatted(
                        PveumAdvice.word(server + ":"
                                + (clear ? "636" : realm.option("port").orElse(starting ? "389" : "636"))),
                        starting ? " -starttls ldap" : "",
                        PveumAdvice.word(authority));
        return violation(
                Fault.of("unverified-directory", realm.name())
                        .with("type", realm.type())
                        .with("server1", realm.option("server1").orElse(""))
                        .with("mode", realm.mode())
                        .with("verify", realm.flag("verify")),
                "%s (%s)".formatted(realm.name(), clear ? "clear text" : "not verified"),
                "domains.cfg: realm %s, %s, server %s, mode %s, verify %s"
                        .formatted(realm.name(), realm.type(), server, realm.mode(), realm.flag("verify") ? "1" : "0"),
                "make sure that an administrator of another realm can log in",
                "see on each node that it trusts the server: " + trial,
                "then, on one of them: %s && pveum realm modify %s --mode %s --verify 1%s"
                        .formatted(
                                trial,
                                PveumAdvice.word(realm.name()),
                                clear ? "ldaps" : PveumAdvice.word(realm.mode()),
                                port),
                "where a CA of your own signs, put it into /usr/local/share/ca-certificates on every node and run update-ca-certificates");
    }
}
