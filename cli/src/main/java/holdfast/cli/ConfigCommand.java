package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.AnsibleOptions;
import holdfast.cli.options.FormatOption;
import holdfast.cli.settings.CheckDirectories;
import holdfast.cli.settings.PersonalFile;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.output.report.json.JsonOutput;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the settings that apply when no option overrides them, and their sources. */
@Command(
        name = "config",
        sortOptions = false,
        description = "Show the effective settings and where they come from, or set up a clone of a project.",
        exitCodeList = {"0:success", "2:invalid settings file or environment variable"},
        footer = {
            "",
            "Examples:",
            "  holdfast config",
            "  holdfast config --trust --user bob",
            "  holdfast config --format json | jq -r '.settings[].key'",
            "",
            "Settings are read from ~/.config/holdfast/config.yml, one per line:",
            "  inventory: ~/fleet",
            "  store: ~/fleet/history.db"
        })
final class ConfigCommand implements Callable<Integer> {

    @Option(names = "--trust", description = "Add this project to the trust setting in your config.yml")
    @NotRepeated
    private boolean trust;

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Set your login name for this project, in holdfast.local.yml")
    @NotRepeated
    private @Nullable String user;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Environment environment;
    private final Terminal terminal;

    ConfigCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    private record Row(String key, String value, String source) {}

    @Override
    public Integer call() throws IOException {
        Settings settings = Settings.ofProcess();
        if (trust || user != null) {
            setUp(
                    settings.project()
                            .orElseThrow(
                                    () -> new UsageError(
                                            "there is no holdfast.yml in this directory or its parents; change to the directory of the project")));
            return ExitCode.OK;
        }
        if (format.json()) {
            terminal.out().document(json(settings));
            return ExitCode.OK;
        }
        List<Row> rows = new ArrayList<>();
        for (SettingKey key : SettingKey.values()) {
            rows.add(settings.get(key)
                    .map(setting -> new Row(key.label(), String.join(", ", displayValues(setting)), source(setting)))
                    .orElseGet(() -> new Row(key.label(), defaultValue(key), "")));
        }
        int keys = rows.stream().mapToInt(row -> row.key().length()).max().orElse(0);
        int values = rows.stream()
                .filter(row -> !row.source().isEmpty())
                .mapToInt(row -> row.value().length())
                .max()
                .orElse(0);
        for (Row row : rows) {
            terminal.out()
                    .line(
                            "%s  %s%s",
                            padded(row.key(), keys),
                            row.source().isEmpty() ? row.value() : padded(row.value(), values),
                            row.source().isEmpty() ? "" : "  " + row.source());
        }
        terminal.out().blankLine();
        settings.userFile().ifPresent(file -> terminal.out().line("user:     %s", file(file)));
        terminal.out()
                .line(
                        "project:  %s",
                        settings.project()
                                .map(Path::toString)
                                .orElse("no holdfast.yml in this directory or its parents"));
        CheckDirectories.standard(settings).forEach(directory -> terminal.out().line("checks:   %s", directory));
        terminal.out()
                .line(
                        "Precedence: command-line options, HOLDFAST_… variables, holdfast.local.yml, project file, user file.");
        settings.notices(List.of()).forEach(new Notices(environment, false));
        return ExitCode.OK;
    }

    private void setUp(Path project) throws IOException {
        if (user != null && !SettingKey.USER.accepts(user)) {
            throw new UsageError("--user: '%s' is not a valid user name".formatted(user));
        }
        if (trust) {
            terminal.out().line(Trust.covers(project) ? project + " is already trusted" : Trust.add(project));
        }
        if (user != null) {
            PersonalFile personal = PersonalFile.of(project);
            personal.set(Map.of(SettingKey.USER, user));
            terminal.out().line("set user to %s in %s", user, personal.file());
        }
    }

    private static String source(Setting setting) {
        List<String> missing = setting.missing();
        return setting.source()
                + (missing.isEmpty()
                        ? ""
                        : " (not found: %s)".formatted(Clean.line(String.join(", ", missing), TextSize.VALUE)));
    }

    private static String file(Path file) {
        return file + (Files.exists(file) ? "" : " (not found)");
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    /** Describes the default of a key that is not set. */
    private String defaultValue(SettingKey key) {
        return switch (key) {
            case INVENTORY -> {
                List<String> sources = new AnsibleOptions().configuration().inventory();
                yield sources.isEmpty() ? "-" : "%s (from Ansible)".formatted(String.join(", ", sources));
            }
            case POLICY -> "baseline";
            case SERIES -> "the path of the inventory";
            case BASELINE -> "the approved run in the history";
            case LIMIT -> "all hosts of the inventory";
            case USER -> "the SSH configuration, or your local name";
            case PRIVATE_KEY -> "the SSH agent and the SSH configuration";
            case SSH_CONFIG -> "~/.ssh/config, /etc/ssh/ssh_config";
            case PROXY_JUMP -> "the inventory and the SSH configuration";
            case FORKS -> "automatic";
            case TIME_FACTOR -> "1";
            case STORE -> environment.state().resolve("history.db").toString();
            case BECOME, NOTIFY_SUMMARY, VULNERABILITY_DOWNLOAD -> "false";
            case NOTIFY_SMTP -> "local sendmail";
            case OPERATOR -> "the user who started the CI job, or your local name";
            case KNOWN_HOSTS,
                    PROJECT_NAME,
                    TEMPLATES,
                    CHECKS_DIR,
                    VULNERABILITY_DATA,
                    NOTIFY,
                    NOTIFY_ON,
                    NOTIFY_PASSWORD,
                    NOTIFY_FROM,
                    NOTIFY_SECRET,
                    NOTIFY_CA,
                    TRUST -> "-";
        };
    }

    private static List<String> displayValues(Setting setting) {
        return setting.values().stream()
                .map(value -> Clean.line(setting.key() == SettingKey.STORE ? store(value) : withoutSecrets(value)))
                .toList();
    }

    /** Masks secrets, which are common in webhook URLs (except for the host) and in command arguments. */
    private static String withoutSecrets(String value) {
        return value.replaceFirst("^(webhook=\\w+://)([^/]*@)?([^/?#]*).*", "$1$3/…")
                .replaceFirst("^(smtp\\S*://[^:@/]*):.*@", "$1:…@")
                .replaceFirst("^(command=\\S+) .*", "$1 …");
    }

    /** A store URL that contains a password is rejected everywhere. */
    private static String store(String value) {
        try {
            return value.equals("none") ? value : StoreAddress.of(value).text();
        } catch (StoreException e) {
            return "rejected: " + e.why();
        }
    }

    private record Document(String schema, List<SettingJson> settings, Collection<String> ignored) {}

    private record SettingJson(String key, String source, List<String> values) {}

    private static String json(Settings settings) {
        List<SettingJson> all = new ArrayList<>();
        for (SettingKey key : SettingKey.values()) {
            settings.get(key)
                    .ifPresent(found -> all.add(new SettingJson(key.label(), found.source(), displayValues(found))));
        }
        return JsonOutput.render(new Document("holdfast.config/1", all, settings.ignored()));
    }
}
