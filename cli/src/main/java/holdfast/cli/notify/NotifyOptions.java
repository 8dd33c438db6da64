package holdfast.cli.notify;

import holdfast.base.problem.Problems;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.notify.Channel;
import holdfast.output.notify.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The notification channels and topics, from the command line or else from the settings. */
public final class NotifyOptions {

    public static final String OMITTED =
            "this project's channels are not notified, because the hosts are not from its inventory";

    @Option(
            names = "--notify",
            paramLabel = "TYPE=TARGET",
            description =
                    "Send notifications to mail=ADDRESS, webhook=https://… (or webhook=@FILE containing the URL) or command=PROGRAM (JSON on standard input; or command=@FILE containing the command); repeatable. A scan reports the open failures once, and then only changes. Test with 'holdfast notify test'")
    @Repeated(value = ValueKind.CHANNEL, timer = true, hint = Hint.NEVER)
    private List<String> channelSpecs = new ArrayList<>();

    @Option(
            names = "--notify-on",
            paramLabel = "TOPIC",
            split = ",",
            description =
                    "Limit notifications to these topics: drift, critical (newly failing), waiver (expiring or expired), failure (failed run) (default: all)")
    @Repeated(timer = true, hint = Hint.NEVER)
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--notify-smtp",
            paramLabel = "SERVER",
            description =
                    "SMTP server: smtp://[USER@]HOST[:PORT] for STARTTLS, smtps:// for implicit TLS, smtp+plain:// for no encryption (default: local sendmail)")
    @Repeated(timer = true, hint = Hint.NEVER)
    private @Nullable String smtp;

    @Option(
            names = "--notify-password",
            paramLabel = "FILE",
            description = "Read the SMTP password from the first line of FILE")
    @Repeated(value = ValueKind.SECRET_FILE, timer = true, hint = Hint.NEVER)
    private @Nullable Path passwordFile;

    @Option(
            names = "--notify-from",
            paramLabel = "ADDRESS",
            description =
                    "Sender address (default: the SMTP user if that is an email address, otherwise the recipient)")
    @Repeated(timer = true, hint = Hint.NEVER)
    private @Nullable String from;

    @Option(
            names = "--notify-secret",
            paramLabel = "FILE",
            description = "Sign webhooks with the secret in FILE (Standard Webhooks specification)")
    @Repeated(value = ValueKind.SECRET_FILE, timer = true, hint = Hint.NEVER)
    private @Nullable Path secretFile;

    @Option(
            names = "--notify-ca",
            paramLabel = "FILE",
            description = "Also trust the CA certificates in FILE (PEM) for SMTP and webhook servers")
    @Repeated(value = ValueKind.FILE, timer = true, hint = Hint.NEVER)
    private @Nullable Path authorities;

    private Supplier<Settings> settings = Settings::ofProcess;

    /** Returns the channel for an address and an SMTP server, whatever the settings say. */
    public static Channel mail(String address, String server, Optional<Path> password) {
        return new ChannelFactory(Optional.of(server), password, Optional.empty(), Optional.empty(), Optional.empty())
                .channel("mail=" + address);
    }

    /**
     * Validates one value of a notification setting. It reads no file and contacts no server.
     *
     * @throws UsageError if the value is invalid
     */
    public static void validate(SettingKey key, String value) {
        Optional<Path> none = Optional.empty();
        switch (key) {
            case NOTIFY -> {
                if (!value.matches("(command|webhook)=\\s*@.+")) {
                    new ChannelFactory(Optional.of("smtp://localhost"), none, Optional.empty(), none, none)
                            .channel(value);
                }
            }
            case NOTIFY_ON -> topic(value, key.label());
            case NOTIFY_SMTP -> ChannelFactory.server(value);
            default -> {}
        }
    }

    private static Topic topic(String label, String place) {
        return Topic.of(label)
                .orElseThrow(() -> new UsageError("%s accepts %s, not '%s'%s"
                        .formatted(
                                place,
                                String.join(", ", Topic.labels()),
                                label,
                                Problems.hint(label, Topic.labels()))));
    }

    /** Uses a project's channels only if these inventory sources are its own. */
    public void limitTo(List<String> sources) {
        // A channel on the command line still needs the project's mail server or secret.
        settings = isGiven() ? Settings::ofProcess : () -> Settings.notifyingAbout(sources);
    }

    /** Whether {@link #limitTo} has left out a project's channels. */
    public boolean omitsProjectChannels() {
        return !isGiven()
                && !setting(SettingKey.NOTIFY).equals(Settings.ofProcess().get(SettingKey.NOTIFY));
    }

    /** Uses no channel of the settings. */
    public void ignoreSettings() {
        settings = () -> Settings.NONE;
    }

    /** Whether any channel is configured. */
    public boolean isConfigured() {
        return !channelSpecs.isEmpty() || setting(SettingKey.NOTIFY).isPresent();
    }

    /** Whether the command line names a channel. */
    public boolean isGiven() {
        return !channelSpecs.isEmpty();
    }

    Optional<Setting> setting(SettingKey key) {
        return settings.get().get(key);
    }

    private Optional<Path> file(@Nullable Path given, SettingKey key) {
        return Optional.ofNullable(given).or(() -> settings.get().file(key));
    }

    private Optional<String> text(@Nullable String given, SettingKey key) {
        return Optional.ofNullable(given).or(() -> setting(key).map(Setting::value));
    }

    /** Returns the selected topics; all by default. */
    public Set<Topic> topics() {
        Set<Topic> wanted = EnumSet.noneOf(Topic.class);
        Optional<Setting> setting = topics.isEmpty() ? setting(SettingKey.NOTIFY_ON) : Optional.empty();
        for (String label : setting.map(Setting::values).orElse(topics)) {
            wanted.add(topic(label, setting.map(NotifyOptions::place).orElse("--notify-on")));
        }
        return wanted.isEmpty() ? EnumSet.allOf(Topic.class) : wanted;
    }

    /** Returns the channels. All errors are reported before any server is contacted. */
    public List<Channel> channels() {
        if (!isConfigured() && !topics.isEmpty()) {
            throw new UsageError("--notify-on requires a notification channel: add --notify");
        }
        topics();
        Optional<Setting> setting = channelSpecs.isEmpty() ? setting(SettingKey.NOTIFY) : Optional.empty();
        ChannelFactory factory = new ChannelFactory(
                text(smtp, SettingKey.NOTIFY_SMTP),
                file(passwordFile, SettingKey.NOTIFY_PASSWORD),
                text(from, SettingKey.NOTIFY_FROM),
                file(secretFile, SettingKey.NOTIFY_SECRET),
                file(authorities, SettingKey.NOTIFY_CA));
        return setting.map(Setting::values).orElse(channelSpecs).stream()
                .map(channelSpec -> {
                    try {
                        return factory.channel(channelSpec);
                    } catch (UsageError e) {
                        throw setting.isEmpty() ? e : new UsageError("%s: %s".formatted(place(setting.get()), e.why()));
                    }
                })
                .toList();
    }

    /** Describes where a setting is defined. */
    private static String place(Setting setting) {
        return "%s in %s".formatted(setting.key().label(), setting.source());
    }
}
