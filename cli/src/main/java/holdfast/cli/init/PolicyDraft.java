package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Clean;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.yaml.YamlWriter;
import holdfast.checks.sshd.RootAccess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The policy that {@code init} writes. The keys are documented in docs/reference/policy.md.
 *
 * @param keys the approved keys
 * @param adminKeys the public keys of {@code adminUser}
 */
record PolicyDraft(
        String profile,
        List<String> networks,
        List<String> breakGlass,
        List<RootAccess.Key> keys,
        List<String> rootUsers,
        Optional<String> adminUser,
        List<String> adminKeys,
        Optional<BackupTarget> backup,
        Optional<String> channel) {

    /** Returns the file, with comments on what to edit next. */
    String text() {
        return """
                # Policy for this fleet. List only what differs from the profile; see docs/reference/policy.md for all keys.
                profile: %s
                """.formatted(profile)
                + section("sshd", list("break_glass", breakGlass), approvedKeys())
                + section(
                        "host",
                        list("root_users", rootUsers),
                        adminUser
                                .map(user -> "  admins:\n    - name: %s\n      keys: %s\n"
                                        .formatted(YamlWriter.line(user), YamlWriter.line(adminKeys)))
                                .orElse(""))
                + section("updates", channel.map(name -> entry("channel", name)).orElse(""))
                + section("firewall", list("admin_networks", networks))
                + section(
                        "backup",
                        backup.map(target -> entry("to", target.text())).orElse(""))
                + """

                # A waiver accepts a failure until a given date. All five keys are required; an expired waiver is reported as a failure.
                # waivers:
                #   - check: certificate.served
                #     nodes: [pve3]
                #     reason: The wildcard certificate arrives in January
                #     owner: ops@example.com
                #     expires: 2027-01-31
                """;
    }

    private String approvedKeys() {
        Map<String, String> lines = new LinkedHashMap<>();
        List<String> personal = adminKeys.stream()
                .filter(key -> adminUser.isPresent())
                .flatMap(key -> PublicKeyLine.parse(key).stream())
                .map(PublicKeyLine::fingerprint)
                .toList();
        for (RootAccess.Key key : keys) {
            if (personal.contains(key.fingerprint())) {
                // A second entry would keep the key approved after its removal from host.admins.
                lines.put("host.admins", "    - host.admins  # the administrators' keys\n");
                continue;
            }
            // The comment comes from a node, and YAML rejects some characters even in a comment.
            String comment = Clean.line(key.comment(), 60).replaceAll("[^ -~]", "?");
            lines.putIfAbsent(
                    key.fingerprint(),
                    "    - " + YamlWriter.line(key.fingerprint()) + (comment.isBlank() ? "" : "  # " + comment) + "\n");
        }
        return lines.isEmpty() ? "" : "  authorized_keys:\n" + String.join("", lines.values());
    }

    private static String section(String name, String... entries) {
        String body = String.join("", entries);
        return body.isEmpty() ? "" : "\n" + name + ":\n" + body;
    }

    private static String list(String key, List<String> values) {
        return values.isEmpty() ? "" : entry(key, values);
    }

    private static String entry(String key, Object value) {
        return "  " + key + ": " + YamlWriter.line(value) + "\n";
    }
}
