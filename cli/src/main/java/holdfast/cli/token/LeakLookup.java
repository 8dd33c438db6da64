package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.operation.token.Leaks;
import holdfast.operation.token.SecretLookup;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Looks up possible secrets on all members of all clusters, because a member without quorum may be out of date. */
final class LeakLookup implements Leaks.Lookup, AutoCloseable {

    private record Cluster(String name, List<String> members, UserConfig config, TokenOperator operator) {}

    private final List<Cluster> clusters = new ArrayList<>();
    private final Map<String, String> gaps = new LinkedHashMap<>();
    private final long now;
    private boolean several;

    LeakLookup(long now) {
        this.now = now;
    }

    void connect(TokenContext context) throws InterruptedException {
        AccessPoll.Result polled = context.query(List.of());
        gaps.putAll(polled.unplaced());
        several = polled.clusters().size() > 1 || !polled.unplaced().isEmpty();
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            try {
                UserConfig config = context.known(cluster).files().config();
                TokenOperator operator = context.connect(cluster);
                clusters.add(new Cluster(cluster.name(), cluster.members(), config, operator));
                gaps.putAll(operator.unreachable());
            } catch (TokenException | ClusterUnavailableException e) {
                gaps.put(cluster.name(), String.valueOf(e.getMessage()));
            }
        }
    }

    /** Whether a command for one cluster needs a narrower selection. */
    boolean hasSeveralClusters() {
        return several;
    }

    /** The nodes and clusters that did not compare every candidate, with the reasons. */
    Map<String, String> gaps() {
        return gaps;
    }

    @Override
    public Map<String, List<Leaks.Match>> find(Set<String> digests) throws InterruptedException {
        Map<String, List<Leaks.Match>> found = new HashMap<>();
        for (Cluster cluster : clusters) {
            Map<String, Set<String>> ids = new HashMap<>();
            SecretLookup.find(cluster.operator(), digests).forEach((node, reading) -> {
                switch (reading) {
                    case Reading.Unknown<Map<String, String>>(var why) -> gaps.putIfAbsent(node, why);
                    case Reading.Known<Map<String, String>>(var matches) ->
                        matches.forEach((digest, id) -> ids.computeIfAbsent(digest, key -> new TreeSet<>())
                                .add(id));
                }
            });
            ids.forEach((digest, tokens) -> tokens.forEach(id ->
                    found.computeIfAbsent(digest, key -> new ArrayList<>()).add(match(cluster, id))));
        }
        return found;
    }

    private Leaks.Match match(Cluster cluster, String id) {
        UserConfig config = cluster.config();
        for (UserConfig.Token token : config.tokens().values()) {
            if (config.nativeForm(Principal.token(token.id())).id().equals(id)) {
                Optional<String> obstacle = Optional.empty();
                if (token.isExpired(now)) {
                    obstacle = Optional.of("the token has expired");
                } else if (config.user(token.user())
                        .filter(user -> user.isActive(now))
                        .isEmpty()) {
                    obstacle = Optional.of("its user is disabled or expired");
                }
                return new Leaks.Match(cluster.name(), cluster.members(), token.id(), obstacle);
            }
        }
        return new Leaks.Match(
                cluster.name(), cluster.members(), id, Optional.of("the token is missing from user.cfg"));
    }

    @Override
    public void close() {
        clusters.forEach(cluster -> cluster.operator().close());
    }
}
