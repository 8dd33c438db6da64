package holdfast.model.access;

import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A pveum command that is evaluated in memory and never run. */
public final class ProposedCommand {

    private record Syntax(int arguments, List<String> options) {}

    private static final Syntax ACL = new Syntax(1, List.of("roles", "users", "groups", "tokens", "propagate"));
    private static final SortedMap<String, Syntax> COMMANDS = new TreeMap<>(Map.of(
            "acl modify", ACL,
            "acl delete", ACL,
            "user modify", new Syntax(1, List.of("enable", "expire", "groups", "append")),
            "user delete", new Syntax(1, List.of()),
            "user token modify", new Syntax(2, List.of("privsep", "expire")),
            "user token delete", new Syntax(2, List.of()),
            "group delete", new Syntax(1, List.of()),
            "role add", new Syntax(1, List.of("privs")),
            "role modify", new Syntax(1, List.of("privs", "append")),
            "role delete", new Syntax(1, List.of())));

    private final String name;
    private final List<String> arguments = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();

    /**
     * Parses a command, with or without the leading {@code pveum}.
     *
     * @throws IllegalArgumentException if the command is invalid or not supported
     */
    public ProposedCommand(List<String> words) {
        List<String> rest = new ArrayList<>(words);
        if (rest.indexOf("pveum") == 0) {
            rest.removeFirst();
        }
        List<String> verb = rest.subList(0, Math.min(rest.size(), rest.indexOf("token") == 1 ? 3 : 2));
        name = String.join(" ", verb).replace("token remove", "token delete");
        verb.clear();
        Syntax syntax = COMMANDS.get(name);
        if (syntax == null) {
            throw new IllegalArgumentException("unsupported command; use " + String.join(", ", COMMANDS.keySet()));
        }
        while (!rest.isEmpty()) {
            String word = rest.removeFirst();
            if (!word.startsWith("-")) {
                arguments.add(word);
                continue;
            }
            String[] parts = word.replaceFirst("^--?", "").split("=", 2);
            // Like pveum, accept abbreviations such as --user and --role.
            List<String> matches = syntax.options().stream()
                    .filter(option -> option.startsWith(parts[0]))
                    .toList();
            require(matches.size() == 1, "%s: unsupported option %s".formatted(name, word));
            String option = matches.getFirst();
            boolean flag = List.of("append", "enable", "privsep", "propagate").contains(option);
            boolean bare = rest.isEmpty() || rest.getFirst().startsWith("-");
            require(parts.length > 1 || flag || !bare, "--%s requires a value".formatted(option));
            String value = parts.length > 1 ? parts[1] : bare ? "1" : rest.removeFirst();
            require(!flag || value.matches("[01]"), "--%s must be 0 or 1".formatted(option));
            require(!option.equals("expire") || value.matches("\\d{1,15}"), "--expire must be seconds since 1970");
            options.merge(option, value, (one, other) -> flag || option.equals("expire") ? other : one + "," + other);
        }
        require(
                arguments.size() == syntax.arguments(),
                "%s requires %s".formatted(name, syntax.arguments() == 1 ? "one argument" : "a user and a token name"));
        if (syntax.equals(ACL)) {
            require(
                    UserConfig.path(arguments.getFirst())
                            .filter(AclPaths::isKnown)
                            .isPresent(),
                    "invalid ACL path");
            require(
                    !list("roles").isEmpty() && !subjects().isEmpty(),
                    name + " requires --roles, and --users, --groups or --tokens");
        }
    }

    /**
     * Returns the configuration after the command.
     *
     * @throws IllegalArgumentException if the command names an object that does not exist
     */
    public UserConfig applyTo(UserConfig config) {
        ConfigEdit edit = new ConfigEdit(config);
        String id = arguments.getFirst();
        switch (name) {
            case "acl modify", "acl delete" -> acl(config, edit);
            case "user modify" -> {
                User user = config.user(id).orElseThrow(() -> missing("user", id));
                edit.user(id, flag("enable", user.enabled()), expiry(user.expires()));
                if (options.containsKey("groups")) {
                    list("groups").forEach(group -> existing(config, Principal.group(group)));
                    edit.memberships(
                            id, appended("groups", config.groupsOf(id).stream().map(Group::name)));
                }
            }
            case "user token modify" -> {
                Token token = config.token(token().id()).orElseThrow(() -> missing("token", token().id()));
                edit.token(token(), flag("privsep", token.separated()), expiry(token.expires()));
            }
            case "user delete" -> edit.remove(existing(config, Principal.user(id)));
            case "user token delete" -> edit.remove(existing(config, token()));
            case "group delete" -> edit.remove(existing(config, Principal.group(id)));
            default -> role(config, edit, id);
        }
        return edit.result();
    }

    private void acl(UserConfig config, ConfigEdit edit) {
        String path = UserConfig.path(arguments.getFirst()).orElseThrow();
        for (String role : list("roles")) {
            require(config.role(role).isPresent(), "no such role: " + role);
            for (Principal subject : subjects()) {
                if (name.equals("acl modify")) {
                    edit.grant(path, existing(config, subject), role, flag("propagate", true));
                } else {
                    edit.withdraw(path, existing(config, subject), role);
                }
            }
        }
    }

    private void role(UserConfig config, ConfigEdit edit, String id) {
        Optional<Role> role = config.role(id);
        require(!config.release().isBuiltIn(id), "the built-in role %s cannot be changed".formatted(id));
        require(
                role.isEmpty() == name.equals("role add"),
                (role.isEmpty() ? "no such role: " : "the role already exists: ") + id);
        list("privs").forEach(one -> require(config.release().knows(one), "no such privilege: " + one));
        if (name.equals("role delete")) {
            edit.removeRole(id);
        } else {
            edit.role(id, appended("privs", role.stream().flatMap(present -> present.privileges().stream())));
        }
    }

    private List<Principal> subjects() {
        return Stream.of(Principal.Kind.values())
                .flatMap(kind -> list(kind.label() + "s").stream().map(id -> new Principal(kind, id)))
                .toList();
    }

    private Principal token() {
        return Principal.token(String.join("!", arguments));
    }

    private List<String> list(String option) {
        return UserConfig.list(options.getOrDefault(option, ""));
    }

    private List<String> appended(String option, Stream<String> present) {
        return flag("append", false)
                ? Stream.concat(present, list(option).stream()).toList()
                : list(option);
    }

    private boolean flag(String option, boolean otherwise) {
        return options.getOrDefault(option, otherwise ? "1" : "0").equals("1");
    }

    private long expiry(long otherwise) {
        return Long.parseLong(options.getOrDefault("expire", Long.toString(otherwise)));
    }

    private static Principal existing(UserConfig config, Principal subject) {
        if (!config.exists(subject)) {
            throw missing(subject.kind().label(), subject.id());
        }
        return subject;
    }

    private static IllegalArgumentException missing(String kind, String id) {
        return new IllegalArgumentException("no such %s: %s".formatted(kind, id));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
