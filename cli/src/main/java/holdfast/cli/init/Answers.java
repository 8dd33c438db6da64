package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Names;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import java.util.List;
import java.util.Optional;

/** Validates the values for the policy. An option and its prompt accept the same ones; {@code option} starts a message. */
final class Answers {
    private Answers() {}

    static Optional<String> channel(String name) {
        if (!name.matches("enterprise|no-subscription|none")) {
            throw new UsageError(
                    "the update channel must be enterprise, no-subscription or none, not '%s'".formatted(name));
        }
        return Prompts.unlessNone(name, given -> given);
    }

    static String administrator(String option, String name) {
        if (name.equals("root") || name.matches("y|n|yes|no")) {
            throw new UsageError("%s'%s' cannot be the administrator account; specify another user name, or none"
                    .formatted(option, name));
        }
        return user(option, name);
    }

    static String user(String option, String name) {
        if (!Names.isLinuxUser(name)) {
            throw new UsageError("%s'%s' is not a valid user name".formatted(option, name));
        }
        return name;
    }

    static String network(String option, String text) {
        Cidr network = Cidr.parse(text)
                .orElseThrow(() ->
                        new UsageError("%s'%s' is not a valid network or address, such as 203.0.113.0/24 or 203.0.113.7"
                                .formatted(option, text)));
        return text.contains("/") ? text : text + "/" + network.prefix();
    }

    static List<String> words(String answer) {
        return List.of(answer.split("[\\s,]+"));
    }

    /** Parses the addresses of clients in an answer. */
    static List<Cidr> sources(String answer) {
        return sources("", words(answer)).stream()
                .flatMap(text -> Cidr.parse(text).stream())
                .toList();
    }

    static List<String> sources(String option, List<String> texts) {
        List<String> sources = texts.stream().map(text -> network(option, text)).toList();
        List<Cidr> all =
                sources.stream().flatMap(text -> Cidr.parse(text).stream()).toList();
        if (Cidr.coverAll(all, /* ipv6= */ false) || Cidr.coverAll(all, /* ipv6= */ true)) {
            throw new UsageError(option + "these networks cover every address; list only the clients' addresses");
        }
        return sources;
    }

    static BackupTarget target(String option, String text) {
        return BackupTarget.parse(text)
                .orElseThrow(() -> new UsageError(
                        "%s'%s' is not a valid backup destination; use a form such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve"
                                .formatted(option, text)));
    }
}
