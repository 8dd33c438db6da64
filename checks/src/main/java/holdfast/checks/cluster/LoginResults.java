package holdfast.checks.cluster;

import holdfast.audit.check.Member;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the members' tests of their logins. */
final class LoginResults {

    /** A login from one member to another. The network is empty for the target's main address. */
    private record Route(String from, String to, String network) {
        String describe() {
            return from + " to " + to + through(network);
        }
    }

    private final Set<Route> tested = new HashSet<>();
    private final Map<Route, FailedLogin> failed = new LinkedHashMap<>();
    private final List<String> unknown = new ArrayList<>();

    LoginResults(List<Member<MemberLogins>> members) {
        for (Member<MemberLogins> member : members) {
            switch (member.reading()) {
                case Reading.Unknown(var why) -> unknown.add("%s: %s".formatted(member.node(), why));
                case Reading.Known(var logins) -> logins.logins().forEach(this::add);
            }
        }
    }

    /** Both members of a pair test its login. Only a success can come from the cache, so a failure takes precedence. */
    private void add(MemberLogins.Login login) {
        Route route = new Route(login.from(), login.to(), login.network());
        tested.add(route);
        if (login.timedOut()) {
            String from = Clean.line(route.from(), TextSize.NAME);
            String to = Clean.line(route.to(), TextSize.NAME);
            unknown.add("the login from %s to %s%s timed out".formatted(from, to, through(route.network())));
        } else if (login.error().isPresent()) {
            String error = login.error().get();
            failed.putIfAbsent(
                    route, new FailedLogin(route.from(), route.to(), route.network(), error, login.isAmbiguous()));
        }
    }

    int tested() {
        return tested.size();
    }

    /** Returns the number of logins between all online members, through all networks. */
    long possible() {
        long online = tested.stream()
                .flatMap(route -> Stream.of(route.from(), route.to()))
                .distinct()
                .count();
        long networks = tested.stream().map(Route::network).distinct().count();
        return online * (online - 1) * networks;
    }

    List<String> describeTested() {
        return tested.stream().map(Route::describe).sorted().toList();
    }

    List<FailedLogin> failed() {
        return failed.values().stream()
                .sorted(Comparator.comparing(FailedLogin::from).thenComparing(FailedLogin::to))
                .toList();
    }

    List<String> unknown() {
        return List.copyOf(unknown);
    }

    static String through(String network) {
        return network.isEmpty() ? "" : " through " + Clean.line(network, TextSize.NAME);
    }
}
