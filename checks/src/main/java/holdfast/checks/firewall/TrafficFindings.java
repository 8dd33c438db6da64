package holdfast.checks.firewall;

import holdfast.base.text.Advice;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.yaml.YamlWriter;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.Obstacles.Harm;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.PacketKind;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PrivateService;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects the results of a {@link TrafficComparison}. */
final class TrafficFindings {

    private static final int MAX_LINE = 4000;

    private final Obstacles obstacles;
    private final Set<Change.Precondition> ends = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    TrafficFindings(RequiredAccess access) {
        this.obstacles = new Obstacles(access);
    }

    Obstacles obstacles() {
        return obstacles;
    }

    /** Adds a reason that concerns the traffic of guests. */
    void refuse(String why, Collection<String> instead) {
        obstacles.add(Harm.GUESTS, why).advising(instead.toArray(String[]::new));
    }

    void ends(String access) {
        ends(Change.Precondition.ends(Clean.line(access, MAX_LINE), ""));
    }

    void ends(Change.Precondition query) {
        ends.add(query);
    }

    void note(String note) {
        notes.add(Clean.line(note, MAX_LINE));
    }

    Remedy addTo(Remedy.Steps steps) {
        if (!obstacles.isEmpty()) {
            return obstacles.refusal();
        }
        Remedy.Steps result = steps;
        for (Change.Precondition access : ends) {
            result = result.given(access);
        }
        for (String note : notes) {
            result = result.noting("%s", note);
        }
        return result;
    }
}
