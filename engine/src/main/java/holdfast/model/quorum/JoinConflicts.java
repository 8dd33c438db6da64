package holdfast.model.quorum;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.CorosyncConf.ConfNode;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.proxmox.RunningCorosync;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares a corosync.conf with the running cluster, in the settings that {@code corosync -t} cannot evaluate because they
 * must equal those of the other members.
 *
 * @param running the configuration of the cluster's reference member
 * @param names how the starting member resolves the link addresses that are names
 */
record JoinConflicts(ClusterState cluster, CorosyncConf running, Map<String, List<String>> names) {

    /** This text is compared, so its limit must not change. */
    private static final int COMPARED_NAME_LENGTH = 100;

    /**
     * A name of the running configuration that no longer resolves to its link's address.
     *
     * @param link its position among its member's addresses
     * @param resolved empty if the name does not resolve
     * @param used empty if its member did not report its links
     */
    record WrongName(String name, int link, Optional<String> resolved, Optional<String> used) {}

    /**
     * The settings of a file that the running members cannot work with.
     *
     * @param settings each as the object of "has"
     * @param keepsLink whether they leave one link over which the member would join
     */
    record Conflicts(List<String> settings, boolean keepsLink) {}

    /** A link of a member whose address in a file is not the one in use. */
    private record ChangedAddress(String member, int link, String written, String used) {
        String describe() {
            return "the address %s for %s instead of %s".formatted(written, member, used);
        }
    }

    /** @param live what was read beside the member's running corosync; empty if that is stopped */
    Conflicts with(CorosyncConf file, Optional<CorosyncStart> live) {
        List<String> settings = new ArrayList<>();
        if (!file.hasVotequorum()) {
            settings.add("no 'provider: corosync_votequorum' in its quorum section");
        }
        if (running.nodes().size() == 1) {
            return new Conflicts(settings, /* keepsLink= */ false);
        }
        otherTransport(file, live).ifPresent(settings::add);
        live.map(CorosyncStart::unusedPorts).orElse(List.of()).forEach(port -> settings.add("the new port " + port));
        List<ChangedAddress> addresses = new ArrayList<>();
        for (ConfNode node : file.nodes()) {
            for (ConfNode used : running.nodes()) {
                otherIdentity(node, used).ifPresent(settings::add);
                addresses.addAll(changedAddresses(node, used));
            }
        }
        Set<Integer> changedLinks = addresses.stream().map(ChangedAddress::link).collect(Collectors.toSet());
        boolean keepsLink = settings.isEmpty() && leavesLink(changedLinks);
        addresses.forEach(address -> settings.add(address.describe()));
        return new Conflicts(settings, keepsLink);
    }

    private Optional<String> otherTransport(CorosyncConf file, Optional<CorosyncStart> live) {
        if (live.filter(CorosyncStart::runsUdp).isPresent() && isKnet(running)) {
            return isKnet(file) ? Optional.of("the transport knet instead of udp or udpu") : Optional.empty();
        }
        if (file.protection().equals(running.protection())) {
            return Optional.empty();
        }
        return Optional.of("%s instead of %s".formatted(describe(file.protection()), describe(running.protection())));
    }

    private static Optional<String> otherIdentity(ConfNode node, ConfNode used) {
        if (node.id() != used.id() && node.name().equals(used.name())) {
            return Optional.of("the ID %d for %s instead of %d".formatted(node.id(), node.name(), used.id()));
        }
        // A link can be added or removed only if another one remains.
        if (node.id() == used.id()
                && !hasSameLinkCount(node, used)
                && Collections.disjoint(node.addresses(), used.addresses())) {
            return Optional.of("none of the present addresses of " + node.name());
        }
        return Optional.empty();
    }

    private static boolean hasSameLinkCount(ConfNode node, ConfNode used) {
        return node.addresses().size() == used.addresses().size();
    }

    List<WrongName> wrongNames() {
        List<WrongName> wrong = new ArrayList<>();
        for (ConfNode node : running.nodes()) {
            for (int link = 0; link < node.addresses().size(); link++) {
                String name = node.addresses().get(link);
                Optional<String> used = addressInUse(node, link);
                Optional<String> resolved = resolve(name, used);
                if (names.containsKey(name) && (resolved.isEmpty() || differ(resolved, used))) {
                    wrong.add(new WrongName(Clean.line(name, COMPARED_NAME_LENGTH), link, resolved, used));
                }
            }
        }
        return wrong;
    }

    /** Whether the cluster has a link besides these. */
    boolean leavesLink(Set<Integer> lost) {
        return running.nodes().stream().allMatch(node -> node.addresses().size() > lost.size());
    }

    private List<ChangedAddress> changedAddresses(ConfNode node, ConfNode used) {
        if (node.id() != used.id() || !hasSameLinkCount(node, used)) {
            return List.of();
        }
        List<ChangedAddress> changed = new ArrayList<>();
        for (int link = 0; link < node.addresses().size(); link++) {
            String written = node.addresses().get(link);
            String configured = used.addresses().get(link);
            Optional<String> inUse = addressInUse(used, link);
            if (!written.equals(configured) && differ(resolve(written, inUse), inUse)) {
                changed.add(new ChangedAddress(node.name(), link, written, configured));
            }
        }
        return changed;
    }

    /** Only a member itself reports the address behind the name of its link. */
    private Optional<String> addressInUse(ConfNode node, int link) {
        String configured = node.addresses().get(link);
        if (Cidr.enclosing(configured).isPresent()) {
            return Optional.of(configured);
        }
        return cluster.queried(node.id())
                .filter(view -> cluster.isPresent(view.node()))
                .flatMap(view -> view.state()
                        .then(MemberState::corosync)
                        .then(RunningCorosync::links)
                        .toOptional())
                .filter(links -> links.links().size() == node.addresses().size())
                .map(links -> links.links().get(link).address())
                .filter(address -> Cidr.enclosing(address).isPresent());
    }

    /** corosync takes the first address of one family. */
    private Optional<String> resolve(String written, Optional<String> inUse) {
        if (Cidr.enclosing(written).isPresent()) {
            return Optional.of(written);
        }
        List<String> addresses = names.getOrDefault(written, List.of());
        boolean isIpv6 = inUse.orElse("").contains(":");
        return addresses.stream()
                .filter(address -> address.contains(":") == isIpv6)
                .findFirst()
                .or(() -> addresses.stream().findFirst());
    }

    private static boolean isKnet(CorosyncConf conf) {
        return conf.protection().transport().equals("knet");
    }

    private static boolean differ(Optional<String> one, Optional<String> other) {
        return one.isPresent()
                && other.isPresent()
                && !Cidr.enclosing(one.get()).equals(Cidr.enclosing(other.get()));
    }

    private static String describe(CorosyncConf.Protection protection) {
        return "%s with cipher %s and hash %s"
                .formatted(protection.transport(), protection.cipher(), protection.hash());
    }
}
