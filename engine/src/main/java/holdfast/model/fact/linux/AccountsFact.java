package holdfast.model.fact.linux;

import static holdfast.model.fact.ValueType.BOOLEAN;
import static holdfast.model.fact.ValueType.DURATION;
import static holdfast.model.fact.ValueType.MODE;
import static holdfast.model.fact.ValueType.NUMBER;
import static holdfast.model.fact.ValueType.TEXT;
import static holdfast.model.fact.ValueType.WORDS;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The local users or groups. No password hash leaves the node. */
public final class AccountsFact implements Fact<Reading<AccountTables>> {

    private static final String USERS = "users";

    private static final List<Attribute> OF_BOTH = List.of(
            new Attribute("gid", NUMBER, "The id of the group, or of the user's primary group"),
            new Attribute("system", BOOLEAN, "Whether the id is below UID_MIN or GID_MIN, or is 65534"),
            Attribute.choice("password", "empty", "locked", "set"),
            Attribute.choice(
                    "password_algorithm",
                    "yescrypt",
                    "gost-yescrypt",
                    "scrypt",
                    "bcrypt",
                    "sha512",
                    "sha256",
                    "md5",
                    "des",
                    "other",
                    "none"),
            new Attribute("shadowed", BOOLEAN, "Whether the password is in the shadow file"),
            new Attribute("duplicate_name", BOOLEAN, "Whether another entry has the same name"),
            new Attribute("duplicate_id", BOOLEAN, "Whether another entry has the same id"));

    private static final List<Attribute> OF_USERS = List.of(
            new Attribute("uid", NUMBER, "The user id"),
            new Attribute("shell", TEXT, "The shell"),
            new Attribute("login_shell", BOOLEAN, "Whether the shell allows a login, unlike nologin or false"),
            new Attribute("groups", WORDS, "All groups of the user"),
            new Attribute("primary_group_exists", BOOLEAN, "Whether /etc/group has the primary group"),
            new Attribute("home", TEXT, "The home directory"),
            new Attribute("home_exists", BOOLEAN, "Whether the home directory exists"),
            new Attribute("home_owned", BOOLEAN, "Whether the user owns the home directory"),
            new Attribute("home_mode", MODE, "The mode of the home directory"),
            new Attribute("password_min_days", NUMBER, "The days between password changes"),
            new Attribute("password_max_days", NUMBER, "The days until the password expires"),
            new Attribute("password_days_left", NUMBER, "The days from today until the password expires"),
            new Attribute("password_warn_days", NUMBER, "The days of warnings before the password expires"),
            new Attribute("password_inactive_days", NUMBER, "The days until an expired password locks the account"),
            new Attribute("password_age", DURATION, "The time since the last password change"),
            new Attribute("password_changed_in_future", BOOLEAN, "Whether the last change is dated in the future"),
            new Attribute("expired", BOOLEAN, "Whether the account has expired"));

    private static final List<Attribute> OF_GROUPS = List.of(
            new Attribute("members", WORDS, "The members, including users with this primary group"),
            new Attribute("member_count", NUMBER, "The number of members"));

    static final FactSchema SCHEMA = new FactSchema(
            "accounts",
            "users or groups",
            new Attribute("name", TEXT, "The name of the user or group"),
            Stream.of(OF_BOTH, OF_USERS, OF_GROUPS).flatMap(List::stream).toList(),
            List.of(),
            false);

    /** The wording for true and false, where the attribute is not an adjective. */
    private static final Map<String, List<String>> PHRASES = Map.of(
            "system", List.of("is a system account", "is not a system account"),
            "duplicate_name", List.of("has the same name as another entry", "has a unique name"),
            "duplicate_id", List.of("has the same id as another entry", "has a unique id"),
            "login_shell", List.of("has a login shell", "has no login shell"),
            "primary_group_exists", List.of("has a primary group", "has a primary group that does not exist"),
            "home_exists", List.of("has a home directory", "has no home directory"),
            "home_owned", List.of("owns its home directory", "does not own its home directory"),
            "password_changed_in_future",
                    List.of("has a password change dated in the future", "has no password change in the future"));

    private static final FactProbe<Reading<AccountTables>> PROBE = new FactProbe<>(
                    "accounts",
                    Perl.command(PerlScript.beside(AccountsFact.class, "accounts.pl")),
                    Duration.ofSeconds(10),
                    CacheMode.NOTHING,
                    AccountTables::parse)
            .withSources("Local accounts: `/etc/passwd`, `/etc/shadow` and `/etc/group`");

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return query.subject().equals("groups")
                ? "getent group"
                : query.attributes().stream().anyMatch(name -> name.startsWith("password"))
                        ? "getent passwd; /etc/shadow"
                        : "getent passwd";
    }

    @Override
    public Optional<String> problem(Query query) {
        if (!List.of(USERS, "groups").contains(query.subject())) {
            return Optional.of(
                    "accounts must be users or groups, not '%s': select one account with 'where: {name: NAME}'"
                            .formatted(query.subject()));
        }
        return (query.subject().equals(USERS) ? OF_GROUPS : OF_USERS)
                .stream()
                        .map(Attribute::name)
                        .filter(query.attributes()::contains)
                        .findFirst()
                        .map(name -> "%s have no attribute '%s': remove it".formatted(query.subject(), name));
    }

    @Override
    public Probe<Reading<AccountTables>> probe(Query query, Policy policy) {
        return query.attributes().stream().anyMatch(name -> name.startsWith("home_"))
                ? PROBE.reading("tables", "homes")
                : PROBE.reading("tables");
    }

    @Override
    public Reading<List<Observation>> observe(Reading<AccountTables> state, Query query) {
        return state.map(tables -> query.subject().equals(USERS) ? tables.users() : tables.groups());
    }

    @Override
    public String describe(Observation found, Condition condition, String value) {
        List<String> phrases = PHRASES.get(condition.attribute().name());
        return phrases == null
                ? Fact.super.describe(found, condition, value)
                : "%s %s (%s)".formatted(found.label(), phrases.get(value.equals("true") ? 0 : 1), found.origin());
    }

    @Override
    public String describeMissing(Query query) {
        return "no matching local %s were found".formatted(query.subject());
    }

    @Override
    public String describePresent(Query query, Observation found) {
        return "%s exists (%s)".formatted(found.label(), found.origin());
    }

    @Override
    public List<String> advice(Query query, List<Deviation> deviations) {
        if (query.attributes().contains("password_days_left")) {
            return List.of(
                    "an expired password also blocks key logins; for an account that uses only keys, run: chage -M -1 USER");
        }
        return List.of(
                query.subject().equals(USERS)
                        ? "correct the user with usermod, passwd or chage; an expired password also blocks key logins"
                        : "correct the group with groupmod or gpasswd");
    }
}
