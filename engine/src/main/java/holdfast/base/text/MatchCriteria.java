package holdfast.base.text;

import java.util.List;
import java.util.stream.Collectors;

/** The criteria of a Match line in sshd_config(5) for one user from some addresses. */
public record MatchCriteria(UserName user, List<Cidr> from) implements Printable {

    public MatchCriteria {
        from = List.copyOf(from);
        if (from.isEmpty()) {
            throw new IllegalArgumentException("no address for " + user);
        }
    }

    @Override
    public String text() {
        return from.stream().map(Cidr::text).collect(Collectors.joining(",", "User " + user.text() + " Address ", ""));
    }
}
