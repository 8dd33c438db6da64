package holdfast.checks.host;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.host.HostSetup.NodeName;
import holdfast.remote.probe.RowFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What {@code /etc/network/interfaces} sets up at boot (interfaces(5), ifupdown-addons-interfaces(5)).
 *
 * @param auto the interfaces that are started at boot
 * @param options for each interface, the values of its options; its address method is the option {@code iface}
 * @param links the interfaces that exist now, each as {@code bridge}, {@code bond} or {@code other}
 */
record NetworkConfig(
        Set<String> auto,
        Map<String, Map<String, List<String>>> options,
        Map<String, String> links,
        List<String> unrecognized) {

    private static final Pattern IFACE =
            Pattern.compile("iface \\S+(?: inet6?(?: (?:loopback|manual|static|dhcp|auto|ppp|tunnel|v4tunnel))?)?");

    private static final Pattern OPTION = Pattern.compile(
            "address|netmask|gateway|broadcast|network|pointopoint|metric|mtu|hwaddress|scope|alias|slaves|hostname|client|provider|dhcp"
                    + "|(?:pre-|post-)?(?:up|down)|accept-ra|autoconf|privext|preferred-lifetime|request-prefix|arp-accept|vrf|mode|endpoint|local|ttl"
                    + "|(?:address|bridge|bond|ovs|vlan|vxlan|vrf|link|veth|tunnel|dns|dad|dhcp6?|ip6?|ipv6|mpls|mstpctl|ethernet|offload|hardware|wpa|wireless|ppp)-.+"
                    + "|\\w+-offload|ring-[rt]x|rx-vlan-filter");

    /** Options that name the interfaces below this one. */
    private static final Pattern PORTS =
            Pattern.compile("bridge-ports|(?:bond-)?slaves|ovs-(?:ports|bonds)|vlan-raw-device");

    /** Options that create the interface. */
    private static final Pattern VIRTUAL = Pattern.compile(
            PORTS + "|bond-mode|ovs-type|vxlan-id|vrf-table|link-type|veth-peer-name|tunnel-mode|mode|provider");

    static NetworkConfig parse(String text, String linkRows) {
        Set<String> auto = new LinkedHashSet<>();
        Map<String, Map<String, List<String>>> options = new HashMap<>();
        List<String> unrecognized = new ArrayList<>();
        String current = "";
        for (String line :
                text.lines().map(String::strip).filter(row -> !row.isEmpty()).toList()) {
            List<String> words = List.of(line.split(" +"));
            String key = words.getFirst();
            List<String> values = words.subList(1, words.size());
            boolean isKnown;
            if (key.matches("auto|allow-[\\w.-]+")) {
                auto.addAll(key.matches("auto|allow-(?:auto|hotplug|ovs)") ? values : List.of());
                continue;
            }
            if (key.equals("iface") && !values.isEmpty()) {
                current = values.getFirst();
                isKnown = IFACE.matcher(line).matches();
            } else {
                isKnown = !current.isEmpty() && OPTION.matcher(key).matches();
            }
            if (!isKnown
                    || (PORTS.matcher(key).matches()
                            && values.stream().anyMatch(port -> port.matches("glob|regex|all|.*[\\[$].*")))) {
                unrecognized.add("/etc/network/interfaces: " + line);
                values = List.of();
            }
            options.computeIfAbsent(current, name -> new HashMap<>())
                    .computeIfAbsent(key, name -> new ArrayList<>())
                    .addAll(values);
        }
        Map<String, String> links = new HashMap<>();
        RowFormat.words(LinkRow.class).recognized(linkRows).forEach(row -> links.put(row.name(), row.type()));
        return new NetworkConfig(auto, options, links, List.copyOf(unrecognized));
    }

    private record LinkRow(String name, String type) {}

    /** Whether no interface gets an address from this file. */
    boolean isEmpty() {
        return options.keySet().stream()
                .noneMatch(name -> isDynamic(name) || !values(name, "address").isEmpty());
    }

    List<BootFault> obstacles(NodeName node, Map<String, String> rings) {
        List<BootFault> obstacles = new ArrayList<>();
        Set<String> started = new LinkedHashSet<>();
        for (String name : auto) {
            Set<String> stack = new LinkedHashSet<>();
            collect(name, stack);
            started.addAll(stack);
            // A missing spare network card does no harm.
            boolean isUsed = stack.size() > 1 || !values(name, "address").isEmpty();
            stack.stream()
                    .filter(port -> isUsed && !isAvailable(port))
                    .forEach(port -> obstacles.add(obstacle(
                            (links.containsKey(port)
                                            ? BootFaultKind.INTERFACE_WITHOUT_PORTS
                                            : BootFaultKind.INTERFACE_MISSING)
                                    .id(name, port),
                            (port.equals(name) ? "" : "%s needs %s, but ".formatted(name, port))
                                    + port
                                    + (links.containsKey(port) ? " has no ports configured" : " does not exist"),
                            hasAddress(name, node.addresses()) ? Severity.HIGH : Severity.MEDIUM)));
        }
        boolean resolvesToLocalAddress = node.addresses().stream()
                .anyMatch(address -> !address.isLoopback() && node.own().contains(address));
        boolean lacksOwnAddress = resolvesToLocalAddress
                && !isEmpty()
                && unrecognized.isEmpty()
                && started.stream().noneMatch(name -> hasAddress(name, node.addresses()) || mayGetAddress(name, node));
        if (lacksOwnAddress) {
            obstacles.add(obstacle(
                    BootFaultKind.ADDRESS_NOT_CONFIGURED.id(node.text()),
                    "no interface that starts at boot is configured with the address of " + node.text(),
                    // A VPN or routing service may set it.
                    links.keySet().stream().anyMatch(name -> name.matches("(?:wg|tailscale|zt|tun|dummy).*"))
                            ? Severity.LOW
                            : Severity.HIGH));
        }
        rings.forEach((ring, link) -> {
            Set<Cidr> address = Cidr.enclosing(ring).map(Set::of).orElse(Set.of());
            boolean isReported = address.equals(node.addresses()) && lacksOwnAddress;
            if (unrecognized.isEmpty()
                    && !isReported
                    && started.stream()
                            .noneMatch(name -> hasAddress(name, address) || (name.equals(link) && isDynamic(name)))) {
                obstacles.add(obstacle(
                        BootFaultKind.COROSYNC_ADDRESS_NOT_CONFIGURED.id(ring),
                        "no interface that starts at boot is configured with corosync's address " + ring,
                        rings.size() == 1 ? Severity.HIGH : Severity.MEDIUM));
            }
        });
        return obstacles;
    }

    private static BootFault obstacle(FaultId id, String text, Severity severity) {
        return new BootFault(
                id,
                "/etc/network/interfaces: " + Clean.line(text, TextSize.VALUE),
                severity,
                refused(
                        "an incorrect network change can lock you out",
                        "compare /etc/network/interfaces and its 'auto' lines with the running interfaces: ip -br address"));
    }

    /** Adds an interface and all interfaces below it. */
    private void collect(String name, Set<String> stack) {
        if (name.equals("none") || !stack.add(name)) {
            return;
        }
        Stream.concat(
                        options.getOrDefault(name, Map.of()).entrySet().stream()
                                .filter(option -> PORTS.matcher(option.getKey()).matches())
                                .flatMap(option -> option.getValue().stream()),
                        Stream.of(name)
                                .filter(any -> values(name, "vlan-raw-device").isEmpty())
                                .map(NetworkConfig::parent))
                .forEach(port -> collect(port, stack));
    }

    /** The interface below a VLAN such as {@code eno1.5} or an alias such as {@code eno1:0}; otherwise the name itself. */
    private static String parent(String name) {
        return name.replaceFirst("\\.\\d+$|:\\w+$", "");
    }

    private boolean isAvailable(String name) {
        Set<String> keys = options.getOrDefault(name, Map.of()).keySet();
        if (name.equals("lo") || !parent(name).equals(name) || keys.stream().anyMatch(VIRTUAL.asMatchPredicate())) {
            return true;
        }
        // A bridge or bond that exists now is gone after a reboot, unless a command creates it.
        return links.containsKey(name)
                && ("other".equals(links.get(name)) || keys.contains("pre-up") || !options.containsKey(name));
    }

    private boolean hasAddress(String name, Set<Cidr> addresses) {
        return values(name, "address").stream()
                .flatMap(address -> Cidr.enclosing(address.replaceFirst("/.*", "")).stream())
                .anyMatch(addresses::contains);
    }

    /** Whether it gets a dynamic address of the same family as one of the node's. */
    private boolean mayGetAddress(String name, NodeName node) {
        String stanzas = String.join(" ", values(name, "iface"));
        return node.addresses().stream()
                .anyMatch(address -> stanzas.matches(".* %s (?:dhcp|auto|ppp)\\b.*"
                        .formatted(address.toString().contains(":") ? "inet6" : "inet")));
    }

    private boolean isDynamic(String name) {
        return values(name, "iface").stream().skip(1).anyMatch(word -> word.matches("dhcp|auto|ppp"));
    }

    private List<String> values(String name, String option) {
        return options.getOrDefault(name, Map.of()).getOrDefault(option, List.of());
    }
}
