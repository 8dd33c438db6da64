package holdfast.token;

import holdfast.access.AclPaths;
import holdfast.access.UserConfig;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * What an API call needs, according to the permission schema of its handler (pve-access-control, RPCEnvironment.pm,
 * {@code check_api2_permissions}).
 *
 * @param call the method and path
 * @param privileges the privileges that it needs, by ACL path
 * @param kept the ACL paths on and below which the schema does not determine the privileges
 * @param reasons why it does not
 */
public record CallNeeds(
        String call,
        SortedMap<String, SortedSet<String>> privileges,
        SortedSet<String> kept,
        SortedSet<String> reasons) {

    private static final Pattern PLACEHOLDER = Pattern.compile("[{<]([\\w-]+)[}>]");
    private static final Pattern DESCRIBED_PATH = Pattern.compile("(?<=[\\s'])/[\\w/<>{}-]*");

    /** Handlers check the storages, bridges and device mappings that a request body names. */
    private static final List<String> BODY_OBJECTS = List.of("/storage", "/sdn", "/mapping");

    /** Evaluates a line of {@code schema.pl}. */
    static CallNeeds of(JsonNode handler) {
        CallNeeds needs =
                new CallNeeds(handler.path("call").asString(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
        JsonNode permissions = handler.path("permissions");
        String user = permissions.path("user").asString("");
        // Nearly every client asks for the version, whose schema says only that any user may.
        if (user.equals("world") || needs.call.matches("GET (/nodes/[^/]+)?/version/?")) {
            return needs;
        }
        JsonNode values = handler.path("values");
        boolean read = needs.call.startsWith("GET ");
        boolean body = !read && handler.path("parameters").asInt(0) > 0;
        String description = permissions.path("description").asString("");
        List<String> described = DESCRIBED_PATH
                .matcher(description)
                .results()
                .map(match -> resolve(match.group(), values).known())
                .toList();
        if (user.equals("all")) {
            // Such a handler checks privileges in its code, and most filter their result by them.
            String why = "the handler decides, not the schema";
            if (read && !described.isEmpty()) {
                described.forEach(path -> needs.keep(path, why));
            } else {
                needs.keep(
                        read && description.isEmpty()
                                ? resolve("/vms/{vmid}", values).complete().orElse("/")
                                : "/",
                        why);
            }
        } else if (!permissions.has("check")) {
            needs.keep("/", "the node has no permission schema for it");
        } else {
            needs.add(permissions.path("check"), values, description.isEmpty() ? "" : "the handler checks more");
            described.forEach(path -> needs.keep(path, "the handler checks more"));
            if (body && !needs.kept.isEmpty()) {
                (description.isEmpty() ? BODY_OBJECTS : List.of("/"))
                        .forEach(path -> needs.keep(path, "the request body is not logged"));
            }
        }
        if (needs.kept.stream().anyMatch(path -> isBelow(path, "/storage"))) {
            needs.keep("/vms", "access to a volume depends on the privileges on its guest");
        }
        return needs;
    }

    /**
     * Adds a check.
     *
     * @param doubt why it may not be what the call needed; empty if it is
     */
    private void add(JsonNode check, JsonNode values, String doubt) {
        String alternatives = "one of several privileges is enough";
        switch (check.path(0).asString("")) {
            case "and" -> check.valueStream().skip(1).forEach(part -> add(part, values, doubt));
            case "or" -> check.valueStream().skip(1).forEach(part -> add(part, values, alternatives));
            case "perm" -> {
                Resolved path = resolve(check.path(1).asString(""), values);
                if (path.complete().isEmpty()) {
                    keep(path.known(), "the path depends on a parameter that is not logged");
                } else if (check.size() > 3 || !doubt.isEmpty()) {
                    keep(path.known(), check.size() > 3 ? alternatives : doubt);
                } else {
                    check.path(2)
                            .forEach(privilege -> privileges
                                    .computeIfAbsent(path.known(), unused -> new TreeSet<>())
                                    .add(privilege.asString()));
                }
            }
            case "userid-group", "userid-param" -> keep("/access", "it depends on the user's groups and realm");
            default -> keep("/", "the path depends on a parameter that is not logged");
        }
    }

    private void keep(String path, String why) {
        if (kept.stream().noneMatch(parent -> isBelow(path, parent))) {
            kept.removeIf(child -> isBelow(child, path));
            kept.add(path);
            reasons.add(why);
        }
    }

    /** Whether a path is another one or below it. */
    static boolean isBelow(String path, String parent) {
        return parent.equals("/") || (path + "/").startsWith(parent + "/");
    }

    /** An ACL path, or its longest known parent. */
    private record Resolved(String known, boolean exact) {
        Optional<String> complete() {
            return exact ? Optional.of(known) : Optional.empty();
        }
    }

    private static Resolved resolve(String template, JsonNode values) {
        String text = PLACEHOLDER
                .matcher(template)
                .replaceAll(name ->
                        Matcher.quoteReplacement(values.path(name.group(1)).asString("{")));
        String path = text;
        while (!path.isEmpty()
                && UserConfig.path(path).filter(AclPaths::isKnown).isEmpty()) {
            path = path.substring(0, Math.max(0, path.lastIndexOf('/')));
        }
        return new Resolved(UserConfig.path(path).orElse("/"), !path.isEmpty() && path.equals(text));
    }
}
