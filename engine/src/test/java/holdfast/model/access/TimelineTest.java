package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TimelineTest {

    private static final Map<String, String> MEMBERS = Map.of("10.0.0.1", "pve1", "10.0.0.2", "pve2");

    private static Activity call(int second, String node, String address) {
        return new Activity(Instant.ofEpochSecond(second), node, Activity.Kind.API, "a@pve", address, "PUT /a", "200");
    }

    private static List<Activity> merged(List<Activity> one, List<Activity> other) {
        List<Activity> all = new ArrayList<>();
        Timeline.merge(List.of(one.iterator(), other.iterator()), MEMBERS, all::add);
        return all;
    }

    @Test
    void forwardedCallIsShownOnceWhicheverMemberLogsFirst() {
        List<Activity> clients = List.of(call(10, "pve1", "192.0.2.7"), call(20, "pve1", "192.0.2.7"));
        assertThat(merged(clients, List.of(call(9, "pve2", "10.0.0.1"), call(21, "pve2", "10.0.0.1"))))
                .isEqualTo(clients);
    }

    @Test
    void callFromMemberWithoutCounterpartIsKept() {
        assertThat(merged(
                        List.of(call(10, "pve1", "192.0.2.7")),
                        List.of(
                                call(10, "pve2", "10.0.0.1"),
                                call(11, "pve2", "10.0.0.1"),
                                call(11, "pve2", "192.0.2.7"))))
                .containsExactly(
                        call(10, "pve1", "192.0.2.7"), call(11, "pve2", "10.0.0.1"), call(11, "pve2", "192.0.2.7"));
        assertThat(merged(List.of(call(10, "pve1", "192.0.2.7")), List.of(call(30, "pve2", "10.0.0.1"))))
                .hasSize(2);
    }

    @Test
    void entriesAreReleasedWhileLogIsRead() {
        AtomicInteger read = new AtomicInteger();
        AtomicInteger released = new AtomicInteger();
        Iterator<Activity> log = Stream.generate(() -> call(read.incrementAndGet(), "pve1", "10.0.0.2"))
                .limit(1000)
                .iterator();
        Timeline.merge(
                List.of(log),
                MEMBERS,
                entry -> assertThat(read.get() - released.incrementAndGet()).isLessThan(10));
        assertThat(released).hasValue(1000);
    }
}
