package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.access.AccessFault;
import holdfast.lab.access.LargeAccess;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The access checks find every fault in the large simulated cluster and name exactly the affected subjects. */
@Tag("integration")
final class AccessFaultsTest {

    private static final Pattern SUBJECT = Pattern.compile("[\\w.-]+@[a-z]+(?:![\\w-]+)?|(?<!\\w)@[\\w-]+");
    private static final Pattern WORD = Pattern.compile("(?<=[:,] )[\\w.-]+");
    private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");
    private static final Pattern LAST = Pattern.compile("\\S+$");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private JsonNode scan(SimulatedCluster cluster, LargeAccess access) throws IOException {
        String tenants = access.tenants().stream()
                .map(tenant -> "    - { name: %s, members: ['@%s'], pools: [%s], storages: [%s] }\n"
                        .formatted(
                                tenant.name(),
                                tenant.group(),
                                String.join(", ", tenant.pools()),
                                String.join(", ", tenant.storages())))
                .collect(Collectors.joining());
        Path policy = Files.writeString(
                directory.resolve("policy.yml"), """
                access:
                  administrators: [%s]
                  enforced_realms: [pam, pve, corp, ads]
                  unused_days: 7
                  tenants:
                """.formatted(String.join(", ", access.administrators())) + tenants);
        Invocation result = Invocation.of(
                "scan",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--timeout",
                "4",
                "--checks",
                "access.*",
                "--policy",
                policy.toString(),
                "--format",
                "json");
        assertThat(result.err()).isEmpty();
        JsonNode report = result.json();
        assertThat(report.get("nodes"))
                .allSatisfy(node -> assertThat(node.get("findings")).isEmpty());
        assertThat(report.get("clusters")).hasSize(1);
        return report.get("clusters").get(0).get("findings");
    }

    /** Adds the guests and storages that the large cluster's users have permissions on. */
    private static SimulatedCluster populate(SimulatedCluster cluster, LargeAccess access) {
        cluster.share(access.files());
        Stream<String> pooled = cluster.node(1)
                .read("/etc/pve/user.cfg")
                .lines()
                .filter(line -> line.startsWith("pool:"))
                .flatMap(line -> Stream.of(line.split(":", -1)[3].split(",")))
                .filter(guest -> !guest.isEmpty());
        String guests = Stream.concat(pooled, IntStream.range(1010, 1016).mapToObj(Integer::toString))
                .distinct()
                .map(guest -> "\"%s\": { \"node\": \"pve1\", \"type\": \"qemu\", \"version\": 1 }".formatted(guest))
                .collect(Collectors.joining(",\n"));
        // Extends the log beyond the week in which all users were active. A rejected request has no user.
        String log = "/var/log/pveproxy/access.log";
        String old = "::ffff:203.0.113.66 - - [%s] \"GET /api2/json/version HTTP/1.1\" 401 -\n"
                .formatted(DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx")
                        .withZone(ZoneOffset.UTC)
                        .format(Instant.now().minus(Duration.ofDays(9))));
        cluster.nodes().forEach(node -> node.file(log, old + node.read(log)));
        return cluster.share("/etc/pve/.vmlist", "{\n\"version\": 3,\n\"ids\": {\n%s}\n\n}\n".formatted(guests))
                .share(
                        "/etc/pve/storage.cfg",
                        Stream.of("local", "fast", "slow", "acme-disks", "umbra-disks")
                                .map(name -> "dir: %s\n\tpath /srv/%s\n\n".formatted(name, name))
                                .collect(Collectors.joining()));
    }

    private static SortedSet<String> reportedSubjects(JsonNode finding) {
        String check = finding.get("check").asString();
        if (check.equals("access.orphaned-acls")) {
            return orphans(finding.get("evidence"));
        }
        String message = finding.get("message").asString().replaceAll("\\([^)]*\\)", "");
        Pattern pattern = switch (check) {
            case "access.root-daily-use" -> ADDRESS;
            case "access.realm-encryption",
                    "access.realm-second-factor",
                    "access.unknown-privileges",
                    "access.unused-roles" -> WORD;
            case "access.webauthn" -> LAST;
            default -> SUBJECT;
        };
        return pattern.matcher(message)
                .results()
                .map(match -> match.group().replaceFirst("^%s: ".formatted(check), ""))
                // These messages always mention root@pam, which is not the affected subject.
                .filter(word -> !check.startsWith("access.root-") || !word.equals("root@pam"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** One item per entry: its subject, or its path if the path no longer exists. */
    private static SortedSet<String> orphans(JsonNode evidence) {
        Pattern gone = Pattern.compile("(?:user|group|token) '?([^\\s']+)'? does not exist|\\w+ \\S+ does not exist");
        Pattern path = Pattern.compile(" on (/\\S*) for ");
        SortedSet<String> found = new TreeSet<>();
        for (JsonNode one : evidence) {
            Matcher what = gone.matcher(one.asString());
            Matcher where = path.matcher(one.asString());
            assertThat(what.find()).as(one.asString()).isTrue();
            if (what.group(1) == null) {
                assertThat(where.find()).as(one.asString()).isTrue();
                found.add(where.group(1));
            } else {
                found.add((what.group().startsWith("group ") ? "@" : "") + what.group(1));
            }
        }
        return found;
    }

    private static SortedSet<String> all(LargeAccess access, AccessFault... faults) {
        SortedSet<String> all = new TreeSet<>();
        for (AccessFault fault : faults) {
            all.addAll(access.culprits(fault));
        }
        return all;
    }

    private static SortedSet<String> without(SortedSet<String> all, Set<String> some) {
        SortedSet<String> left = new TreeSet<>(all);
        left.removeAll(some);
        return left;
    }

    /** The subjects that each check must name. */
    private static Map<String, SortedSet<String>> expected(LargeAccess access) {
        Map<String, SortedSet<String>> expected = new TreeMap<>();
        expected.put("access.administrators", all(access, AccessFault.ADMINISTRATOR_ON_ROOT));
        // Node operators have no guest permissions, a group is reported through its member, and a token cannot exceed
        // its user.
        SortedSet<String> destructive = without(
                all(access, AccessFault.ADMINISTRATOR_ON_ROOT),
                Set.of("@everything", "kurt.keeper@pve", "svc-07@pve!almighty"));
        destructive.add("eve.everything@corp");
        expected.put("access.destructive-reach", destructive);
        expected.put("access.expired-tokens", all(access, AccessFault.TOKEN_EXPIRED));
        // A disabled user who still has permissions is reported too, although that is legitimate during a leave of
        // absence.
        SortedSet<String> off = all(access, AccessFault.USER_EXPIRED);
        off.add("gregor.gone@pve");
        expected.put("access.expired-users", off);
        expected.put("access.expiring-tokens", all(access, AccessFault.TOKEN_EXPIRING_SOON));
        expected.put("access.guest-grants", all(access, AccessFault.SINGLE_GUESTS));
        expected.put("access.idle-users", all(access, AccessFault.USER_WITHOUT_PERMISSIONS));
        expected.put("access.ineffective-no-access", all(access, AccessFault.NO_ACCESS_DEFEATED));
        expected.put("access.locked-second-factor", all(access, AccessFault.TFA_LOCKED));
        expected.put("access.orphaned-acls", all(access, AccessFault.ORPHANED_ACL));
        expected.put(
                "access.realm-encryption",
                all(access, AccessFault.REALM_WITHOUT_TLS, AccessFault.REALM_WITHOUT_VERIFICATION));
        expected.put("access.realm-second-factor", all(access, AccessFault.REALM_WITHOUT_ENFORCED_TFA));
        expected.put("access.root-daily-use", all(access, AccessFault.ROOT_FOR_DAILY_WORK));
        expected.put("access.root-tokens", all(access, AccessFault.ROOT_TOKEN));
        // The corp realm enforces TFA, so nina cannot log in with only a password.
        expected.put(
                "access.second-factor",
                without(all(access, AccessFault.ADMINISTRATOR_WITHOUT_SECOND_FACTOR), Set.of("nina.nofactor@corp")));
        // Existing administrators are reported by access.administrators.
        expected.put(
                "access.self-elevation",
                without(
                        all(access, AccessFault.PRIVILEGE_ESCALATION),
                        access.culprits(AccessFault.ADMINISTRATOR_ON_ROOT)));
        expected.put("access.shared-accounts", all(access, AccessFault.SHARED_ACCOUNT));
        expected.put("access.tenant-isolation", all(access, AccessFault.OUTSIDE_OF_TENANT));
        expected.put("access.token-expiry", all(access, AccessFault.TOKEN_WITHOUT_EXPIRY));
        expected.put(
                "access.token-ownership",
                all(access, AccessFault.TOKEN_WITHOUT_OWNER, AccessFault.TOKEN_WITHOUT_PURPOSE));
        expected.put("access.token-privilege-separation", all(access, AccessFault.TOKEN_WITHOUT_SEPARATION));
        // A token without a comment has a secret of unknown age.
        SortedSet<String> unrotated = all(access, AccessFault.TOKEN_NOT_ROTATED);
        unrotated.add("svc-10@pve!silent");
        expected.put("access.token-rotation", unrotated);
        expected.put(
                "access.token-secrets",
                all(access, AccessFault.TOKEN_WITHOUT_SECRET, AccessFault.SECRET_WITHOUT_TOKEN));
        expected.put("access.unknown-privileges", all(access, AccessFault.UNKNOWN_PRIVILEGE));
        expected.put("access.unused-roles", all(access, AccessFault.UNUSED_ROLE));
        expected.put("access.unused-users", all(access, AccessFault.USER_NEVER_USED));
        expected.put("access.webauthn", all(access, AccessFault.WEBAUTHN_FOR_ANOTHER_NAME));
        return expected;
    }

    @Test
    void everyFaultInLargeClusterIsFoundWithoutFalsePositives() throws IOException {
        LargeAccess access = LargeAccess.at(Instant.now(), 8);
        try (SimulatedCluster cluster = populate(SimulatedCluster.start(2), access)) {
            Map<String, SortedSet<String>> found = new TreeMap<>();
            List<String> passed = new ArrayList<>();
            for (JsonNode finding : scan(cluster, access)) {
                String check = finding.get("check").asString();
                switch (finding.get("status").asString()) {
                    case "fail" -> found.put(check, reportedSubjects(finding));
                    case "pass" -> passed.add(check);
                    // This policy has no access list, source addresses, pools or reviews, and the release is 8.
                    case "skip" ->
                        assertThat(check)
                                .isIn(
                                        "access.approved-list",
                                        "access.token-sources",
                                        "access.pools",
                                        "access.review",
                                        "access.token-policy");
                    default -> throw new AssertionError(finding.toString());
                }
            }
            assertThat(found).isEqualTo(expected(access));
            // Two administrators can reset each other's second factor, so recovery keys are not required.
            assertThat(passed)
                    .containsExactlyInAnyOrder(
                            "access.consistency",
                            "access.denied-calls",
                            "access.dropped-lines",
                            "access.expired-grants",
                            "access.ineffective-tokens",
                            "access.named-administrators",
                            "access.scripted-passwords",
                            "access.second-factor-recovery",
                            "access.unused-tokens");
        }
    }

    @Test
    void healthyClusterHasNoFindings() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            // Uses the large cluster's policy, which has the same administrators and realms.
            List<String> findings = new ArrayList<>();
            for (JsonNode finding : scan(cluster, LargeAccess.at(Instant.now(), 8))) {
                if (!Set.of("pass", "skip").contains(finding.get("status").asString())) {
                    findings.add(finding.toString());
                }
            }
            assertThat(findings).isEmpty();
        }
    }
}
