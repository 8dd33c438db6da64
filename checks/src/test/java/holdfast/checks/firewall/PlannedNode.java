package holdfast.checks.firewall;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.checks.Queries;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node at 198.51.100.10/24 or 10.1.0.11/24 on vmbr0, with guests in 10.10.10.0/24 on vmbr1, and the results of the plan's
 * queries. Its Proxmox VE chains are those of a real node, with the rules in {@link #compiled}.
 */
final class PlannedNode {

    static final String POLICY = "firewall: { admin_networks: [203.0.113.0/24] }";

    private static final String RECORDED = Transcripts.read("firewall-on/iptables-save.stdout")
            .lines()
            .filter(line -> line.matches("(:|-A )PVEFW.*") && !line.matches(".*(HOST-IN -p tcp -m tcp|172\\.29\\.).*"))
            .collect(Collectors.joining("\n", "", "\n"));

    String policy = POLICY;
    Optional<Check<?>> check = Optional.empty();
    String links = "";
    String routes = "";
    String address = "10.1.0.11";
    String controller = "203.0.113.9";
    String clusterFw = "";
    String members = "{\n\"nodename\": \"pve1\",\n\"version\": 0\n}\n";
    String corosync = absent("corosync.conf");
    String storage = "";
    String datacenter = "";
    List<FakeSource> read = List.of();
    String api = "*";
    String sockets = "";
    String proxies = absent("proxies");

    /** The loaded rules of other programs, as iptables-save lists them. */
    String others = "";

    String bridgeNetfilter = "";
    String bridges = "vmbr0 vmbr0 used\nvmbr1 vmbr1 used";
    String protocols = "";
    String tunnels = "";
    String units = "";
    String hostFw = "";
    String observations = "";
    String ignored = "";
    List<String> clients = List.of();

    /** The user's and the fix's rules in PVEFW-HOST-IN. */
    List<String> compiled = List.of();

    /** Whether the chains are loaded. */
    boolean enabled;

    private String subnet() {
        return address.replaceFirst("\\d+$", "0/24");
    }

    private String chains() {
        String rules = compiled.stream()
                .map(rule -> (rule.matches("(-A |:).*") ? "" : "-A PVEFW-HOST-IN ") + rule + "\n")
                .collect(Collectors.joining());
        String first = "-A PVEFW-HOST-IN -p igmp -j RETURN\n";
        return RECORDED.replace(first, first + rules);
    }

    private String sets() {
        return "create PVEFW-0-management-v4 hash:net family inet\nadd PVEFW-0-management-v4 203.0.113.0/24\nadd PVEFW-0-management-v4 "
                + (clusterFw.contains("local_network " + address) ? address : subnet());
    }

    private String kernel() {
        String loaded = "*filter\n:INPUT ACCEPT\n:FORWARD ACCEPT\n-A INPUT -j PVEFW-INPUT\n" + chains();
        String[] octets = address.split("\\.");
        return section("iptables", enabled ? loaded : others)
                + (enabled
                        ? section("sets", sets())
                        : section("clients", "") + section("forwarding", "") + section("settings", "ipv4/ip_forward 1"))
                + proxies
                + section(
                        "sockets",
                        listening("tcp", "0.0.0.0:22", "sshd") + listening("tcp", api + ":8006", "pveproxy") + sockets)
                + section(
                        "addresses",
                        "2: vmbr0    inet %s/24 scope global\n3: vmbr1    inet 10.10.10.1/24 scope global%s"
                                .formatted(address, links))
                + section(
                        "routes",
                        "Iface\nvmbr0\t00%02X%02X%02X\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0"
                                .formatted(
                                        Integer.parseInt(octets[2]),
                                        Integer.parseInt(octets[1]),
                                        Integer.parseInt(octets[0])))
                + absent("routes6")
                + section(
                        "ways",
                        "default via %s dev vmbr0\n%s dev vmbr0 scope link\n10.10.10.0/24 dev vmbr1 scope link%s"
                                .formatted(address.replaceFirst("\\d+$", "1"), subnet(), routes))
                + section("ways6", "")
                + section("switches", "forwarding vmbr0\nforwarding vmbr1")
                + section("finished", "");
    }

    static String listening(String protocol, String where, String program) {
        return "%s %s 0 0 %s *:* users:((\"%s\",pid=1,fd=2))\n"
                .formatted(protocol, protocol.equals("tcp") ? "LISTEN" : "UNCONN", where, program);
    }

    CheckBench scan(Check<?> check) {
        return bench(check, source()).under(policy);
    }

    boolean fails(Check.OfNode<?> which) {
        Problems problems = new Problems();
        Policy parsed = Policies.of(Yaml.read("policy.yml", policy, problems).orElseThrow(), problems)
                .base();
        return Evaluator.node(which, source(), parsed) instanceof Verdict.Fail;
    }

    FakeSource source() {
        String services =
                "Id=pve-firewall.service\nActiveState=active\nUnitFileState=enabled\n\nId=proxmox-firewall.service\nActiveState=active\nUnitFileState=enabled";
        return new FakeSource()
                .among(read.toArray(FakeSource[]::new))
                .outputs("cluster.corosync-conf", corosync + section("nodename", "pve1"))
                .outputs("cluster.members", members)
                .outputs("proxmox.services", section("uptime", "1000.00") + section("units", services))
                .outputs(
                        "firewall.state",
                        section("cluster.fw", (enabled ? "[OPTIONS]\nenable: 1\n" : "") + clusterFw)
                                + (hostFw.isEmpty() ? absent("host.fw") : section("host.fw", hostFw))
                                + section("now", "1795400000")
                                + section("connection", "%s 50122 %s 22".formatted(controller, address))
                                + section("self", address + " STREAM pve1")
                                + section("networks", datacenter)
                                + section("storage", storage)
                                + section("names", "")
                                + ignored
                                + section("back-end", "", hostFw.contains("nftables: 1") ? 0 : 1)
                                + section("finished", ""))
                .outputs("firewall.rules", kernel());
    }

    /** Returns the fix after all queries that plan it again. */
    Remedy plan() {
        Remedy foreseen =
                scan(check.orElse(enabled ? new Exposure() : new Enabled())).remedy();
        String preview = section("planned-iptables", chains())
                + section("planned-ip6tables", ":PVEFW-INPUT -\n:PVEFW-FORWARD -")
                + section("planned-sets", sets())
                + section("bridge-netfilter", bridgeNetfilter)
                + section("bridges", bridges)
                + section("forwards", "no")
                + section("vnet-firewalls", "")
                + section("protocols", protocols)
                + section("tunnels", tunnels)
                + section("units", units)
                + section(PossibleClients.SECTION, String.join("\n", clients))
                + observations
                + kernel();
        Remedy remedy =
                foreseen instanceof Remedy.Refused refused && refused.inquiry().isPresent()
                        ? refused.inquiry().get()
                        : foreseen;
        while (remedy instanceof Remedy.Steps steps) {
            Optional<Change.Precondition> query = steps.changes().stream()
                    .flatMap(change -> change instanceof Change.Precondition one
                            ? one.keeping().map(any -> one).stream()
                            : Stream.empty())
                    .findFirst();
            if (query.isEmpty()) {
                break;
            }
            remedy = query.get()
                    .keeping()
                    .orElseThrow()
                    .apply(
                            query.get().command().equals(KnownClient.QUERY)
                                    ? clients
                                    : preview.lines().toList());
        }
        return remedy;
    }

    Remedy.Steps steps() {
        if (plan() instanceof Remedy.Refused refused) {
            throw new AssertionError(refused.why());
        }
        return (Remedy.Steps) plan();
    }

    List<String> ends() {
        return Queries.ends(steps());
    }

    /** The reason and the advice, one per line. */
    String refusal() {
        Remedy.Refused refused = (Remedy.Refused) plan();
        return refused.why() + "\n" + String.join("\n", refused.instead());
    }

    /** A firewall file after the fix. */
    String edited(String name) throws EditException {
        String text = name.equals("cluster.fw") ? clusterFw : hostFw;
        for (Change change : steps().changes()) {
            if (change instanceof Change.EditFile file && file.path().endsWith(name)) {
                text = file.edit().apply(Optional.of(text));
            }
        }
        return text;
    }
}
