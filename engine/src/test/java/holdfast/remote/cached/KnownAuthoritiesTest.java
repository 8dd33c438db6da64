package holdfast.remote.cached;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.KnownAuthorities.Origin;
import holdfast.remote.cached.KnownAuthorities.Sighting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KnownAuthoritiesTest {

    private static final String KEY = "ca-key:a";

    private static KnownAuthorities seen(Origin origin, String... hosts) {
        return KnownAuthorities.of(Stream.of(hosts)
                .map(host -> new Sighting("aa", Optional.of(KEY), "lab", host, origin))
                .toList());
    }

    @Test
    void caThatNobodyHasSeenCouldBeThatOfAnyCluster() {
        assertThat(seen(Origin.THIS_FLEET, "a1").isOfAnotherCluster("cc", "lab", List.of("b1")))
                .isFalse();
    }

    @Test
    void caOfOtherHostsOrOfAnotherNameIsThatOfAnotherCluster() {
        KnownAuthorities known = seen(Origin.THIS_FLEET, "a1", "a2");
        assertThat(known.isOfAnotherCluster("aa", "lab", List.of("b1"))).isTrue();
        assertThat(known.isOfAnotherCluster(KEY, "prod", List.of("a2", "b1"))).isTrue();
    }

    @Test
    void replacedCaCouldStillMeanItsClusterUnderAnyLimitOrSeriesName() {
        for (Origin origin : List.of(Origin.THIS_FLEET, Origin.OTHER_FLEET)) {
            assertThat(seen(origin, "a1", "a2").isOfAnotherCluster(KEY, "lab", List.of("a1")))
                    .isFalse();
        }
    }

    @Test
    void hostThatHasMovedDoesNotTakeTheListOfItsFormerClusterAlong() {
        KnownAuthorities known = seen(Origin.THIS_FLEET, "a1", "a2").plus(seen(Origin.PRESENT_RUN, "a1"));
        assertThat(known.isOfAnotherCluster(KEY, "lab", List.of("a2", "b1"))).isTrue();
    }

    @Test
    void memberWithoutQuorumThatStillHasTheReplacedCaIsNoOtherCluster() {
        KnownAuthorities known = seen(Origin.THIS_FLEET, "a1", "a2", "a3").plus(seen(Origin.PRESENT_RUN, "a3"));
        assertThat(known.isOfAnotherCluster(KEY, "lab", List.of("a1", "a2"))).isFalse();
    }

    @Test
    void digestsAreNeededOnlyUntilAKeyIsRecorded() {
        KnownAuthorities old =
                KnownAuthorities.of(List.of(new Sighting("bb", Optional.empty(), "lab", "a1", Origin.THIS_FLEET)));
        assertThat(old.lacksKeyOf("a1")).isTrue();
        assertThat(old.lacksKeyOf("a2")).isFalse();
        assertThat(old.plus(seen(Origin.THIS_FLEET, "a1")).lacksKeyOf("a1")).isFalse();
    }
}
