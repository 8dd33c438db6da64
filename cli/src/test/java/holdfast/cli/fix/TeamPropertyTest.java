package holdfast.cli.fix;

import static holdfast.cli.fix.Team.fingerprint;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.fix.Team.Operator;
import holdfast.cli.fix.Team.Result;
import holdfast.testkit.Property;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two operators with current or outdated policies run fix, undo and offboard in random order. */
@Tag("integration")
@Tag("exhaustive")
final class TeamPropertyTest {

    private static final List<String> PEOPLE = List.of("bob", "cid");

    @Test
    void noAccessReturnsOrEndsUnannounced() {
        Property.tries(2).<Integer>forAll(Random::nextInt, seed -> play(seed, 10));
    }

    @Test
    void noAccessReturnsOrEndsUnannouncedInLongerSequences() {
        Property.tries(8).<Integer>forAll(Random::nextInt, seed -> play(seed, 20));
    }

    private static void play(int seed, int steps) throws IOException {
        try (Team team = new Team(1)) {
            Game game = new Game(team, new Random(seed));
            for (int i = 0; i < steps; i++) {
                game.step();
            }
        }
    }

    private record Done(Operator by, String run, boolean isFix) {}

    private static final class Game {
        private final Team team;
        private final Random random;
        private final List<Done> runs = new ArrayList<>();
        private final StringBuilder log = new StringBuilder();

        /** The run that ended a key's access on purpose, until that run is undone. */
        private final Map<Integer, String> ended = new HashMap<>();

        private int lastKey = 3;

        Game(Team team, Random random) {
            this.team = team;
            this.random = random;
            team.first.lists("ann", 1).lists("bob", 2).lists("cid", 3).fix().exits(0);
            team.second.pull(team.first);
        }

        void step() {
            Operator operator = random.nextBoolean() ? team.first : team.second;
            if (random.nextInt(4) == 0) {
                operator.pull(operator == team.first ? team.second : team.first);
            }
            String person = PEOPLE.get(random.nextInt(PEOPLE.size()));
            Map<String, Set<Integer>> before = working();
            int action = random.nextInt(10);
            if (action < 3 && !runs.isEmpty()) {
                Done old = runs.get(random.nextInt(runs.size()));
                Result undo = old.isFix() && operator != old.by()
                        ? operator.undo(old.run(), "--from-nodes")
                        : old.by().undo(old.run());
                if (verify(undo, before, true)) {
                    ended.values().removeIf(old.run()::equals);
                    runs.add(new Done(old.isFix() ? operator : old.by(), undo.id(), false));
                }
                return;
            }
            boolean isFix = action != 9;
            if (action < 7 && operator.admins.containsKey(person)) {
                int kept = operator.admins.get(person).getLast();
                operator.admins.put(person, random.nextBoolean() ? List.of(++lastKey) : List.of(kept, ++lastKey));
            }
            Result result = isFix ? operator.fix() : operator.offboard(person);
            if (verify(result, before, false)) {
                String run = result.id();
                runs.add(new Done(operator, run, isFix));
                before.forEach((name, keys) -> keys.stream()
                        .filter(key -> !team.working(1, name).contains(key))
                        .forEach(key -> ended.put(key, run)));
            }
        }

        private Map<String, Set<Integer>> working() {
            return Map.of("bob", team.working(1, "bob"), "cid", team.working(1, "cid"));
        }

        /** Returns whether any access has changed. */
        private boolean verify(Result result, Map<String, Set<Integer>> before, boolean isUndo) {
            log.append("\n=== ").append(before).append('\n').append(result.text());
            // A simulated node has no su, so the verification of an offboarding is unknown.
            assertThat(result.run().code()).as("%s", log).isIn(0, 1, 3);
            for (String person : PEOPLE) {
                Set<Integer> had = before.getOrDefault(person, Set.of());
                Set<Integer> has = team.working(1, person);
                for (int key : has) {
                    if (!had.contains(key)) {
                        assertThat(result.summary("grants")).as("%s", log).contains(fingerprint(key));
                        assertThat(isUndo || !ended.containsKey(key))
                                .as("key %d returned: %s", key, log)
                                .isTrue();
                        ended.remove(key);
                    }
                }
                boolean isOffboarded = result.text().contains("expire the Linux account " + person);
                for (int key : had) {
                    if (!has.contains(key) && !isOffboarded) {
                        assertThat(result.summary("ends")).as("%s", log).contains(fingerprint(key));
                        assertThat(has).as("%s", log).isNotEmpty();
                    }
                }
            }
            return !working().equals(before);
        }
    }
}
