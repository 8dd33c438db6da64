package holdfast.inventory.discovery;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.ScannedHostKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The result of verifying a member's host keys. A key is verified if the machine has demonstrated possession of it and
 * a trusted source has the same key: the cluster or the member's own files, both read over the authenticated
 * connection, or the user's {@code known_hosts}. Presenting a key is not enough, since a man-in-the-middle presents
 * keys too.
 *
 * @param state the result
 * @param keys the verified keys; for an unreachable member, the unverified keys stored in the cluster
 * @param remarks sanitized notes for the user
 * @param alreadyKnown whether the user's {@code known_hosts} already has all of the keys
 */
public record KeyCheck(State state, List<HostKey> keys, List<String> remarks, boolean alreadyKnown) {

    public KeyCheck {
        keys = List.copyOf(keys);
        remarks = List.copyOf(remarks);
    }

    /** The result of the verification. */
    public enum State {
        /** At least one key is verified, and none conflicts. */
        VERIFIED,
        /** The member presented a key that differs from the known one. None of its keys is saved. */
        MISMATCH,
        /** The member responded, but there is no trusted key to compare with. */
        UNVERIFIED,
        /** The member did not respond. */
        UNANSWERED
    }

    /** Returns the key types to request from a member: those with a trusted copy, or all if there is none. */
    public static List<String> types(Roster.Entry entry) {
        Set<String> types = new LinkedHashSet<>();
        entry.known().forEach(key -> types.add(key.type()));
        entry.own().forEach(key -> types.add(key.type()));
        return types.isEmpty() ? HostKey.TYPES.subList(0, 3) : List.copyOf(types);
    }

    /** Returns the result for a member that did not respond. */
    public static KeyCheck unreachable(Roster.Entry entry, String why) {
        return new KeyCheck(State.UNANSWERED, entry.known(), List.of(Clean.line(why, TextSize.SENTENCE)), false);
    }

    /** Returns a copy with a remark prepended. */
    public KeyCheck with(String remark) {
        List<String> more = new ArrayList<>(remarks);
        more.add(0, remark);
        return new KeyCheck(state, keys, more, alreadyKnown);
    }

    /** Compares the keys that a member presented with the trusted ones. */
    public static KeyCheck of(Roster.Entry entry, ScannedHostKeys presented) {
        List<HostKey> verified = new ArrayList<>();
        List<String> wrong = new ArrayList<>();
        List<String> remarks = new ArrayList<>();
        presented.keys().forEach((type, result) -> {
            switch (result) {
                case ScannedHostKeys.Shown(var key, var status) -> {
                    List<HostKey> known = ofType(entry.known(), type);
                    List<HostKey> own = ofType(entry.own(), type);
                    if (status instanceof ScannedHostKeys.Refused(var why, var isChanged)) {
                        wrong.add(Clean.line(why, TextSize.MESSAGE));
                    } else if (!known.isEmpty() && !known.contains(key)) {
                        wrong.add(changed(entry, key, known));
                    } else if (!own.isEmpty() && !own.contains(key)) {
                        wrong.add(
                                "presented %s, but its key file in /etc/ssh contains %s: sshd was not restarted, or another machine is using this address"
                                        .formatted(key, own.get(0).fingerprint()));
                    } else if (!known.isEmpty() || !own.isEmpty()) {
                        verified.add(key);
                    } else if (status instanceof ScannedHostKeys.Known) {
                        verified.add(key);
                        remarks.add("the %s key was verified only against your own known_hosts: %s"
                                .formatted(key.type(), entry.source()));
                    } else {
                        remarks.add("presented %s, but there is no trusted key to compare it with".formatted(key));
                    }
                }
                case ScannedHostKeys.Absent(var offered) -> {
                    if (!entry.known().isEmpty() || !entry.own().isEmpty()) {
                        remarks.add("presented no %s key to compare; it offers %s".formatted(type, offered));
                    }
                }
                case ScannedHostKeys.Unknown(var why) ->
                    remarks.add("failed to retrieve the %s key: %s".formatted(type, Clean.line(why, TextSize.VALUE)));
            }
        });
        if (!wrong.isEmpty()) {
            return new KeyCheck(State.MISMATCH, List.of(), wrong, false);
        }
        if (verified.isEmpty()) {
            if (entry.known().isEmpty()) {
                remarks.add(
                        0, "the node's host key could not be obtained from the cluster (%s)".formatted(entry.source()));
            }
            return new KeyCheck(State.UNVERIFIED, List.of(), remarks, false);
        }
        boolean alreadyKnown = verified.stream()
                .allMatch(key -> presented.keys().get(key.type()) instanceof ScannedHostKeys.Shown(var same, var status)
                        && status instanceof ScannedHostKeys.Known);
        return new KeyCheck(State.VERIFIED, verified, remarks, alreadyKnown);
    }

    private static String changed(Roster.Entry entry, HostKey key, List<HostKey> known) {
        return "presented %s, but the cluster expects %s (%s): this could be a man-in-the-middle attack, a reinstallation or regenerated keys; check on the node's console with 'ssh-keygen -lf /etc/ssh/ssh_host_rsa_key.pub' and, if the fingerprint matches the presented key, run on the node: pvecm updatecerts"
                .formatted(key, known.get(0).fingerprint(), entry.source());
    }

    private static List<HostKey> ofType(List<HostKey> keys, String type) {
        return keys.stream().filter(key -> key.type().equals(type)).toList();
    }
}
