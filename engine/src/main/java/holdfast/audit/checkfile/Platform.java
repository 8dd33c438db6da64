package holdfast.audit.checkfile;

import holdfast.audit.check.Verdict;
import holdfast.base.yaml.Value.Mapping;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.List;
import java.util.Optional;

/**
 * The systems that a check applies to.
 *
 * @param proxmox whether Proxmox VE must be installed, or must not be
 * @param debian the major releases; empty for any system
 */
record Platform(Optional<Boolean> proxmox, List<String> debian) {

    static final Platform ANY = new Platform(Optional.empty(), List.of());

    static Platform read(Mapping map, Fields fields) {
        fields.allowOnly(map, List.of("proxmox", "debian", "when"), "'applies_to'");
        List<String> debian = map.get("debian")
                .flatMap(value -> fields.texts(value, "debian"))
                .orElse(List.of());
        if (!debian.stream().allMatch(release -> release.matches("[1-9]\\d?"))) {
            fields.problems.add(
                    map.get("debian").orElseThrow().where(), "debian must list release numbers, such as [12, 13]");
        }
        return new Platform(map.get("proxmox").flatMap(value -> fields.flag(value, "proxmox")), debian);
    }

    /** Returns the result if the check does not apply to the node, or if it is unknown whether it does. */
    Optional<Verdict> inapplicable(Source source) {
        if (proxmox.isEmpty() && debian.isEmpty()) {
            return Optional.empty();
        }
        return switch (NodeFacts.SOFTWARE.read(source)) {
            case Reading.Unknown<NodeFacts>(var why) -> Optional.of(new Verdict.Unknown(why));
            case Reading.Known<NodeFacts>(var node) -> inapplicable(node);
        };
    }

    private Optional<Verdict> inapplicable(NodeFacts node) {
        if (proxmox.isPresent() && proxmox.get() != node.isProxmox()) {
            return Optional.of(new Verdict.NotApplicable(
                    node.isProxmox()
                            ? "does not apply to Proxmox VE nodes"
                            : "not a Proxmox VE node: the pve-manager package is not installed"));
        }
        if (debian.isEmpty()) {
            return Optional.empty();
        }
        if (node.os().isEmpty()) {
            return Optional.of(Verdict.unknown("the Debian release is unknown: /etc/os-release could not be read"));
        }
        return node.debianRelease().filter(debian::contains).isPresent()
                ? Optional.empty()
                : Optional.of(new Verdict.NotApplicable(
                        "applies to Debian " + String.join(", ", debian) + " only, and this node runs " + node.os()));
    }
}
