package holdfast.model.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.model.quorum.CorosyncModel.Breaker;
import holdfast.model.quorum.CorosyncModel.Device;
import holdfast.model.quorum.CorosyncModel.Setup;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares {@link Votes} with a reference model of corosync, on random clusters and histories. */
@Tag("slow")
final class CorosyncModelTest {

    // ------------------------------------------------------------------ random clusters

    /** Events that occur before the forecast. */
    private enum Kind {
        LOSE,
        RETURN,
        SETTLE,
        EXPECT
    }

    private record Event(Kind kind, Set<Integer> nodes, int votes) {}

    /**
     * A random test case.
     *
     * @param started the nodes that start at the same time
     * @param history the events that follow
     * @param lost the nodes whose loss is forecast
     */
    record Scenario(Setup setup, Set<Integer> started, List<Event> history, Set<Integer> lost) {

        /** Returns the cluster at the time of the forecast. */
        CorosyncModel cluster() {
            CorosyncModel cluster = new CorosyncModel(setup);
            cluster.start(started);
            for (Event event : history) {
                switch (event.kind()) {
                    case LOSE -> {
                        if (!event.nodes().containsAll(cluster.ids())) {
                            cluster.lose(event.nodes());
                        }
                    }
                    case RETURN -> cluster.start(event.nodes());
                    case SETTLE -> cluster.settle();
                    case EXPECT -> cluster.expect(event.votes());
                }
            }
            return cluster;
        }
    }

    private static Gen<Scenario> scenarios() {
        return Gen.ints(1, 9).flatMap(CorosyncModelTest::scenarios);
    }

    private static Gen<Set<Integer>> subsets(Set<Integer> all, int minSize, int maxSize) {
        return Gen.distinct(all, minSize, maxSize).map(TreeSet::new);
    }

    private static Gen<Event> events(Set<Integer> all) {
        Gen<Kind> kinds = Gen.of(Kind.values());
        Gen<Set<Integer>> some = subsets(all, 0, all.size());
        return random -> new Event(kinds.next(random), some.next(random), random.nextInt(1, 13));
    }

    private static Gen<Device> devices(Set<Integer> all) {
        Gen<Set<Integer>> mostlyAll = Gen.oneOf(Gen.of(all), Gen.of(all), subsets(all, 0, all.size()));
        return random -> {
            boolean lms = random.nextBoolean();
            Set<Integer> registered = mostlyAll.next(random);
            Set<Integer> connected = new HashSet<>(mostlyAll.next(random));
            connected.retainAll(registered);
            // corosync-qdevice requires exactly one vote with ffsplit.
            return new Device(lms ? random.nextInt(5) : 1, lms, registered, connected, random.nextInt(5) == 0);
        };
    }

    private static Gen<Setup> setups(Set<Integer> all) {
        Gen<Optional<Boolean>> waitForAll = Gen.of(Optional.empty(), Optional.of(true), Optional.of(false));
        return random -> {
            // Usually one vote each, as in most real clusters.
            boolean oneEach = random.nextInt(5) < 3;
            Map<Integer, Integer> votes = new TreeMap<>();
            all.forEach(id -> votes.put(id, oneEach ? 1 : random.nextInt(5)));
            Optional<Boolean> waits = waitForAll.next(random);
            List<Integer> list = Gen.distinct(all, 1, all.size()).next(random);
            if (random.nextBoolean()) {
                return new Setup(
                        votes,
                        false,
                        waits,
                        false,
                        Breaker.NONE,
                        list,
                        Optional.of(devices(all).next(random)));
            }
            boolean twoNode = random.nextInt(5) == 0;
            boolean lastManStanding = random.nextInt(3) == 0;
            Breaker breaker = Gen.of(Breaker.values()).next(random);
            return new Setup(votes, twoNode, waits, lastManStanding, breaker, list, Optional.empty());
        };
    }

    private static Gen<Scenario> scenarios(int size) {
        Set<Integer> all = IntStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
        return random -> new Scenario(
                setups(all).filter(Setup::accepted).next(random),
                random.nextInt(4) == 0 ? subsets(all, 1, size).next(random) : all,
                events(all).list(0, 4).next(random),
                subsets(all, 0, size).next(random));
    }

    /** Returns the scenarios that last_man_standing is designed for: one vote each, and time to settle. */
    private static Gen<Scenario> lastManStanding() {
        return Gen.ints(3, 7).flatMap(size -> {
            Set<Integer> all = IntStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
            Map<Integer, Integer> votes = all.stream().collect(Collectors.toMap(id -> id, id -> 1));
            Gen<Setup> setups = random -> new Setup(
                    votes,
                    random.nextInt(6) == 0,
                    Optional.of(random.nextBoolean()),
                    true,
                    Gen.of(Breaker.values()).next(random),
                    Gen.distinct(all, 1, size).next(random),
                    Optional.empty());
            return random -> new Scenario(
                    setups.filter(Setup::accepted).next(random),
                    all,
                    events(all).list(0, 2).next(random),
                    subsets(all, 2, size - 1).next(random));
        });
    }

    // ------------------------------------------------------------------ simultaneous loss

    @Test
    void forecastOfSimultaneousLossMatchesModel() {
        Property.tries(20_000).forAll(scenarios(), scenario -> {
            CorosyncModel cluster = scenario.cluster();
            assumeTrue(!cluster.ids().isEmpty());
            Votes votes = cluster.votes();
            // No forecast is needed if only some members have quorum.
            assumeTrue(!votes.quorate() || cluster.allQuorate());
            Forecast forecast = votes.without(scenario.lost());
            boolean agreed = cluster.agreed();

            boolean before = cluster.allQuorate();
            boolean anythingLost = cluster.ids().stream().anyMatch(scenario.lost()::contains);
            cluster.lose(scenario.lost());
            boolean atOnce = cluster.allQuorate();
            CorosyncModel now = cluster.copy();
            cluster.settle();
            // Without a new loss, a last_man_standing recalculation belongs to an earlier one.
            boolean after = atOnce && (!anythingLost || cluster.allQuorate());

            if (!before) {
                // corosync can gain quorum through a loss if two_node is set with more than two members.
                assertThat(forecast.quorate()).isFalse();
            } else if (agreed) {
                assertThat(forecast.quorate())
                        .as("%s says: %s", votes, forecast)
                        .isEqualTo(after);
                if (atOnce == after && !now.ids().isEmpty()) {
                    assertThat(now.nodes()).as("%s says: %s", votes, forecast).allSatisfy(node -> {
                        assertThat(node.total()).isEqualTo(forecast.votes());
                        if (!twoNodeOfMany(scenario.setup())) {
                            assertThat(node.quorum).isEqualTo(forecast.needed());
                        }
                    });
                }
            } else if (forecast.quorate()) {
                assertThat(after).as("%s says: %s", votes, forecast).isTrue();
            }
        });
    }

    /** corosync accepts this misconfiguration, and the forecast of needed votes can then be off by one. */
    private static boolean twoNodeOfMany(Setup setup) {
        return setup.twoNode() && setup.votes().size() > 2;
    }

    // ------------------------------------------------------------------ sequential loss

    @Test
    void forecastOfSequentialLossMatchesModelInEveryOrder() {
        Property.tries(5_000).forAll(lastManStanding(), scenario -> {
            CorosyncModel cluster = scenario.cluster();
            assumeTrue(cluster.allQuorate() && !scenario.lost().containsAll(cluster.ids()));
            Votes votes = cluster.votes();
            Forecast forecast = votes.without(scenario.lost());
            boolean survives = cluster.survivesOneByOne(scenario.lost());
            if (forecast.oneByOne()) {
                assertThat(forecast.quorate()).isFalse();
                assertThat(survives).as("%s says: %s", votes, forecast).isTrue();
            } else if (!forecast.quorate() && cluster.agreed() && !cluster.windowIsOpen()) {
                assertThat(survives).as("%s says: %s", votes, forecast).isFalse();
            }
        });
    }

    // ------------------------------------------------------------------ general properties

    @Test
    void losingMoreNeverHelps() {
        Property.tries(5_000).forAll(scenarios(), Gen.ints(), (scenario, which) -> {
            CorosyncModel cluster = scenario.cluster();
            assumeTrue(!cluster.ids().isEmpty() && !scenario.lost().isEmpty() && cluster.agreed());
            Setup setup = scenario.setup();
            // corosync itself is not monotonic if two_node is set with more than two members, or if last_man_standing
            // counts members without a vote.
            assumeTrue(!twoNodeOfMany(setup));
            assumeTrue(!(setup.lastManStanding() && setup.votes().containsValue(0)));
            Votes votes = cluster.votes();
            Set<Integer> fewer = new HashSet<>(scenario.lost());
            fewer.remove(List.copyOf(scenario.lost())
                    .get(Math.floorMod(which, scenario.lost().size())));
            if (votes.without(scenario.lost()).quorate()) {
                assertThat(votes.without(fewer).quorate())
                        .as("%s without %s, and without %s", votes, scenario.lost(), fewer)
                        .isTrue();
            }
            assertThat(votes.without(scenario.lost()).votes())
                    .isLessThanOrEqualTo(votes.without(fewer).votes());
        });
    }

    @Test
    void memberIsCriticalExactlyIfItsLossCostsQuorum() {
        Property.tries(5_000).forAll(scenarios(), scenario -> {
            CorosyncModel cluster = scenario.cluster();
            assumeTrue(!cluster.ids().isEmpty() && cluster.allQuorate() && cluster.agreed());
            assumeTrue(!twoNodeOfMany(scenario.setup()));
            List<String> pillars = cluster.votes().criticalVoters().stream()
                    .map(Votes.CriticalVoter::name)
                    .toList();
            for (int id : cluster.ids()) {
                CorosyncModel other = cluster.copy();
                other.lose(Set.of(id));
                boolean survives = other.allQuorate();
                other.settle();
                assertThat(pillars.contains("n" + id))
                        .as("n%d is a critical member of %s", id, cluster.votes())
                        .isEqualTo(!(survives && other.allQuorate()));
            }
        });
    }
}
