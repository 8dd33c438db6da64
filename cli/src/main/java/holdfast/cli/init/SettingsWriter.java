package holdfast.cli.init;

import holdfast.base.yaml.YamlEditor;
import holdfast.cli.settings.PersonalFile;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.remote.node.ssh.config.RouteOverrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The second part of the third stage of {@code init}: writes the shared and the personal settings, and offers the trust. */
record SettingsWriter(InitContext init, Surveyed surveyed, Decided decided) {
    void write() throws IOException, InterruptedException {
        switch (surveyed.task()) {
            case Surveyed.SetUp setUp -> writeAll(setUp.settings());
            case Surveyed.AddClusters added -> {
                addPersonal();
                init.offerTrust(/* isProposed= */ false);
            }
            case Surveyed.Revise revise -> {
                if (revise.decides()
                        || revise.namesHosts()
                        || init.options().mail.isGiven()) {
                    addPersonal();
                }
                // Without hosts, the survey has already offered it.
                if (revise.namesHosts()) {
                    init.offerTrust(/* isProposed= */ false);
                }
            }
        }
        reportUnusedName();
    }

    private void reportUnusedName() {
        String wanted = init.options().projectName;
        Path settings = init.project().settings();
        Optional<String> present = Settings.in(init.project().directory())
                .get(SettingKey.PROJECT_NAME)
                .map(Setting::value);
        if (wanted != null && !present.equals(Optional.of(wanted.strip()))) {
            init.out().line("warning: --project-name applies only to a new project; set project_name in %s", settings);
        }
    }

    private void writeAll(Map<SettingKey, String> ofInventory) throws IOException, InterruptedException {
        Project project = init.project();
        // Settings that were already there may come from another person.
        boolean areOwn = !project.hasForeignSettings() && (init.options().force || !Files.exists(project.settings()));
        Map<SettingKey, String> personal = new EnumMap<>(SettingKey.class);
        if (project.hasForeignSettings()) {
            init.out()
                    .line(
                            "left %s unchanged because init did not create it; set inventory and policy in that file",
                            project.settings());
        } else if (init.writer().isMissing(project.settings())) {
            personal.putAll(writeShared(ofInventory));
        }
        writePersonal(personal);
        init.offerTrust(/* isProposed= */ areOwn);
    }

    /** Writes holdfast.yml, and returns the settings that belong into the personal file instead. */
    private Map<SettingKey, String> writeShared(Map<SettingKey, String> ofInventory)
            throws IOException, InterruptedException {
        Project project = init.project();
        List<String> sources = surveyed.fleet().sources();
        Map<SettingKey, String> shared = init.writer().settings(project, projectName(), sources, init.baseline());
        shared.putAll(ofInventory);
        if (needsSudoSetting()) {
            shared.put(SettingKey.BECOME, "true");
        }
        // Mail needs an account or a relay that another machine may not have, and absolute paths are those of this
        // user.
        Map<SettingKey, String> personal = new HashMap<>(askAboutMail());
        shared.forEach((key, value) -> {
            if (value.startsWith("/")) {
                personal.put(key, value);
            }
        });
        shared.keySet().removeAll(personal.keySet());
        List<YamlEditor.Leaf> before = init.writer().replaced(project.settings());
        init.writer().write(project.settings(), project.settingsText(sources, shared));
        init.writer().listDropped(project, project.settings(), before);
        return personal;
    }

    private String projectName() {
        return Optional.ofNullable(init.options().projectName)
                .or(() -> Settings.ofInventory(surveyed.fleet().sources(), SettingKey.PROJECT_NAME))
                .orElseGet(init.project()::directoryName);
    }

    private void addPersonal() throws IOException, InterruptedException {
        writePersonal(init.options().mail.isGiven() ? askAboutMail() : Map.of());
    }

    private Map<SettingKey, String> askAboutMail() throws IOException, InterruptedException {
        boolean isSummaryAccepted = decided.file().isEmpty()
                && decided.decisions()
                        .filter(PolicyDecisions::acceptsRecommendations)
                        .isPresent();
        return new MailQuestions(init.options().mail, init.prompts()).decide(isSummaryAccepted);
    }

    private void writePersonal(Map<SettingKey, String> others) throws IOException {
        Project project = init.project();
        Map<SettingKey, String> personal = new EnumMap<>(SettingKey.class);
        personal.putAll(others);
        loginUser().or(this::newAccount).ifPresent(user -> personal.put(SettingKey.USER, user));
        if (needsSudoSetting()
                && Settings.in(project.directory()).get(SettingKey.BECOME).isEmpty()) {
            personal.put(SettingKey.BECOME, "true");
        }
        changedRoutes().ifPresent(routes -> personal.put(SettingKey.PROXY_JUMP, routes.text()));
        if (!personal.isEmpty()) {
            PersonalFile file = PersonalFile.of(project.settings());
            file.set(personal);
            init.out().line("wrote %s", file.file());
        }
        project.ignorePersonalFiles().ifPresent(file -> init.out().line("wrote %s", file));
    }

    private Optional<RouteOverrides> changedRoutes() {
        RouteOverrides stored = surveyed.files().stored(SettingKey.PROXY_JUMP).stream()
                .flatMap(text -> RouteOverrides.parse(text).stream())
                .findFirst()
                .orElse(RouteOverrides.NONE);
        return Optional.of(init.ssh().options.routesToStore(stored)).filter(routes -> !routes.equals(stored));
    }

    /** Returns the user that this run has logged in as, unless the settings already have it. */
    private Optional<String> loginUser() {
        return Optional.ofNullable(init.ssh().options.user)
                .filter(user -> !surveyed.files().stored(SettingKey.USER).contains(user));
    }

    /** Returns the administrator account that later runs are to log in as, once a fix has created it. */
    private Optional<String> newAccount() {
        // In an Ansible inventory, the setting would replace remote_user before the account exists.
        // On a node, holdfast does not have the account's key.
        boolean canUseIt = !surveyed.fleet().isAdopted() && surveyed.operator().isEmpty();
        boolean isUserOpen = decided.file().isEmpty()
                || surveyed.files().stored(SettingKey.USER).isEmpty();
        return decided.decisions().flatMap(PolicyDecisions::administrator).filter(name -> canUseIt && isUserOpen);
    }

    /** Whether this run used sudo, and the inventory may not request it in a later one. */
    private boolean needsSudoSetting() {
        boolean mayBeExtraVariable = !init.options().inventory.extraVars.isEmpty();
        return surveyed.nodes().sudoHosts().stream()
                .anyMatch(host -> mayBeExtraVariable || host.access().become().isEmpty());
    }
}
