package holdfast.base.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who started a run, from which commit and in which CI job. The operator, the commit and the job are labels: nothing
 * authenticates them, so they must never grant anything. An invalid commit or link is dropped.
 *
 * @param operator the person; untrusted text
 * @param user the local account that ran holdfast
 * @param commit the hexadecimal ID of the project's Git commit
 * @param job an HTTP or HTTPS link without credentials, query and fragment
 */
public record Attribution(String operator, String user, Optional<String> commit, Optional<String> job) {

    private static final int MAX_LINK = 300;
    private static final int SHORT_COMMIT = 12;
    private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");

    /** It allows no character that has a meaning in HTML, Markdown or a shell. */
    private static final Pattern LINK = Pattern.compile("(?<scheme>https?://)(?:[^/?#]*@)?"
            + "(?<place>(?:[\\w.-]+|\\[[0-9A-Fa-f:]+])(?::\\d{1,5})?(?:/[\\w.~%/+-]*)?)(?:[?#][^@]*)?");

    public Attribution {
        commit = commit.filter(COMMIT.asMatchPredicate());
        job = job.flatMap(Attribution::link);
    }

    /** Describes a local user, outside CI and Git. */
    public static Attribution of(String user) {
        return new Attribution(user, user, Optional.empty(), Optional.empty());
    }

    private static Optional<String> link(String text) {
        Matcher parts = LINK.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(parts.group("scheme") + parts.group("place")).filter(link -> link.length() <= MAX_LINK);
    }

    public Attribution withOperator(String name) {
        return new Attribution(name, user, commit, job);
    }

    /** Returns the local account, unless it is the operator. */
    public Optional<String> otherUser() {
        return user.equals(operator) ? Optional.empty() : Optional.of(user);
    }

    public Optional<String> shortCommit() {
        return commit.map(id -> id.substring(0, SHORT_COMMIT));
    }

    /** Returns the labels that have a value, by their names in reports. */
    public Map<String, String> labels() {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("operator", operator);
        commit.ifPresent(id -> labels.put("commit", id));
        job.ifPresent(link -> labels.put("job", link));
        return labels;
    }

    /** Returns the commit and the job for a sentence, each after a comma; empty if there are none. */
    public String source() {
        List<String> parts = new ArrayList<>();
        shortCommit().ifPresent(id -> parts.add(", commit " + id));
        job.ifPresent(link -> parts.add(", job " + link));
        return String.join("", parts);
    }
}
