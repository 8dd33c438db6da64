package holdfast.model.quorum;

import holdfast.base.text.Plural;
import java.util.List;
import java.util.stream.Collectors;

/** Why a guest cannot move to another member. */
public sealed interface MoveObstacle {
    /** Returns a complete statement. */
    String text();

    /** Returns what the members lack; empty if the obstacle is of another kind. */
    List<GuestNeed> lacking();

    default boolean lacks(GuestNeed.Kind kind) {
        return lacking().stream().anyMatch(need -> need.kind() == kind);
    }

    /** Returns only what the members lack, or else the statement. */
    default String summary() {
        return text();
    }

    /** Each of the other members lacks one of these things. */
    record NoTarget(List<GuestNeed> lacking) implements MoveObstacle {
        public NoTarget {
            lacking = List.copyOf(lacking);
        }

        public NoTarget(GuestNeed need) {
            this(List.of(need));
        }

        @Override
        public String text() {
            return "the other members lack " + summary();
        }

        @Override
        public String summary() {
            return lacking.stream().map(GuestNeed::text).collect(Collectors.joining(" or "));
        }
    }

    /** One of the members among which HA chooses cannot take the guest. */
    record HaChoice(String member, GuestNeed need) implements MoveObstacle {
        @Override
        public String text() {
            return "HA may choose %s, which lacks %s".formatted(member, need.text());
        }

        @Override
        public List<GuestNeed> lacking() {
            return List.of(need);
        }
    }

    /** The guest could move, if these negative resource affinity rules did not exclude every other member. */
    record KeptApart(List<String> rules) implements MoveObstacle {
        public KeptApart {
            rules = List.copyOf(rules);
        }

        @Override
        public String text() {
            return "the HA %s %s %s it apart from a guest on each member that HA may choose"
                    .formatted(
                            Plural.of(rules.size(), "rule", "rules"),
                            String.join(", ", rules),
                            Plural.of(rules.size(), "keeps", "keep"));
        }

        @Override
        public List<GuestNeed> lacking() {
            return List.of();
        }
    }

    /** An obstacle that is only shown, such as a refusal of Proxmox VE, or the reason in a run's journal. */
    record Stated(String text) implements MoveObstacle {
        @Override
        public List<GuestNeed> lacking() {
            return List.of();
        }
    }
}
