package holdfast.cli.inventory;

import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.remote.node.Target;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The member that a discovery starts from, typed as {@code [USER@]HOST[:PORT]}. */
public record MemberAddress(String text, String host, OptionalInt port, Optional<String> user) {

    private static final Pattern MEMBER =
            Pattern.compile("(?:(?<user>[^@]*)@)?(?:\\[(?<six>[^\\]]*)]|(?<host>[^:\\[\\]]*))(?::(?<port>\\d{1,9}))?");

    public static MemberAddress parse(String member) {
        Matcher parts = MEMBER.matcher(member);
        boolean six = Names.isIpv6(member.substring(member.indexOf('@') + 1));
        String host;
        OptionalInt port = OptionalInt.empty();
        String user = member.indexOf('@') >= 0 ? member.substring(0, member.indexOf('@')) : null;
        if (six) {
            host = member.substring(member.indexOf('@') + 1);
        } else if (parts.matches()) {
            host = parts.group("six") != null ? parts.group("six") : String.valueOf(parts.group("host"));
            user = parts.group("user");
            if (parts.group("port") != null) {
                port = OptionalInt.of(Integer.parseInt(parts.group("port")));
            }
        } else {
            throw invalidMember(member, "expected [USER@]HOST[:PORT]");
        }
        if (!Names.isHost(host) || (parts.matches() && parts.group("six") != null && !Names.isIpv6(host))) {
            throw invalidMember(member, "'%s' is not a valid host name or IP address".formatted(host));
        }
        if (port.isPresent() && (port.getAsInt() < 1 || port.getAsInt() > 65535)) {
            throw invalidMember(member, "the port must be between 1 and 65535");
        }
        if (user != null && !Names.isLogin(user)) {
            throw invalidMember(member, "'%s' is not a valid user name".formatted(user));
        }
        return new MemberAddress(member, host, port, Optional.ofNullable(user));
    }

    Target target(Connections ssh) {
        if (user.isPresent() && ssh.options.user != null && !user.get().equals(ssh.options.user)) {
            throw invalidMember(text, "the user conflicts with -u %s".formatted(ssh.options.user));
        }
        return new Target(
                host,
                host,
                port,
                user.or(() -> ssh.options.login().user()),
                ssh.options.key(),
                ssh.options.login().become(),
                false);
    }

    private static UsageError invalidMember(String member, String why) {
        return new UsageError("invalid cluster member '%s': %s (example: root@pve1.example.com)"
                .formatted(Clean.line(member, TextSize.NAME), why));
    }
}
