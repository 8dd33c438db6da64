package holdfast.checks.access.common;

import holdfast.audit.check.Verdict;
import holdfast.model.access.Principal;
import holdfast.model.access.Realm;
import holdfast.model.access.SecondFactors;
import holdfast.model.access.UserConfig;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A part of the access configuration that a passing check shows as its evidence. */
public enum Observed {
    USERS("users", "pveum user list"),
    ADMINISTRATORS("administrators", "pveum user permissions USER --path /"),
    TOKENS("API tokens", "pveum user token list USER"),
    ACL("ACL entries", "pveum acl list"),
    ROLES("custom roles", "pveum role list"),
    POOLS("pools", "pveum pool list"),
    REALMS("realms", "/etc/pve/domains.cfg"),
    FACTORS("second factors", "pveum user tfa list"),
    WEBAUTHN("webauthn", "/etc/pve/datacenter.cfg"),
    DIGESTS("files that were compared", "/etc/pve on each member"),
    LOG("members whose API log was read", "/var/log/pveproxy/access.log");

    private final String label;
    private final String source;

    Observed(String label, String source) {
        this.label = label;
        this.source = source;
    }

    Verdict.Pass addTo(Verdict.Pass pass, Access access) {
        return pass.evidence(label, items(access).toList(), source);
    }

    private Stream<String> items(Access access) {
        UserConfig config = access.config();
        return switch (this) {
            case USERS ->
                config.users().values().stream()
                        .map(user -> user.id() + (user.enabled() ? "" : " disabled") + expiry(user.expires(), ""));
            case ADMINISTRATORS ->
                config.users().keySet().stream().filter(user -> access.isAdministrative(Principal.user(user)));
            case TOKENS ->
                config.tokens().values().stream()
                        .map(token -> token.id() + " privsep=" + (token.separated() ? 1 : 0)
                                + expiry(token.expires(), " never expires"));
            case ACL -> config.grants().stream().map(UserConfig.Grant::description);
            case ROLES ->
                config.roles().values().stream().filter(role -> !role.builtIn()).map(UserConfig.Role::name);
            case POOLS -> config.pools().keySet().stream();
            case REALMS ->
                new TreeMap<>(access.files().realms()).values().stream().map(Observed::realm);
            case FACTORS ->
                access.files()
                        .factors()
                        .map(factors -> new TreeMap<>(factors.users())
                                .entrySet().stream().flatMap(Observed::factors))
                        .orElse(Stream.of("unknown"));
            case WEBAUTHN ->
                access.files()
                        .webauthn()
                        .map(options ->
                                new TreeMap<>(options).entrySet().stream().map(Object::toString))
                        .orElse(Stream.of("unknown"));
            case DIGESTS -> access.files().digests().keySet().stream().sorted();
            case LOG -> access.facts().keySet().stream().sorted();
        };
    }

    private static String expiry(long epoch, String never) {
        return epoch == 0 ? never : " expires " + Access.day(epoch);
    }

    private static String realm(Realm realm) {
        return realm.name()
                + (realm.isDirectory()
                        ? " mode=%s verify=%d".formatted(realm.mode(), realm.flag("verify") ? 1 : 0)
                        : "")
                + realm.requiredFactor().map(" tfa="::concat).orElse("");
    }

    private static Stream<String> factors(Map.Entry<String, SecondFactors.OfUser> user) {
        return user.getValue().factors().stream()
                .filter(SecondFactors.Factor::enabled)
                .map(factor -> user.getKey() + " " + factor.type())
                .distinct();
    }
}
