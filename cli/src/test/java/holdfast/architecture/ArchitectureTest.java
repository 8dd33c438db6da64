package holdfast.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.INTERFACES;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures;
import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.ExtendedCheck;
import holdfast.base.template.Snippet;
import holdfast.checks.Catalogue;
import holdfast.checks.Pages;
import holdfast.checks.firewall.FirewallFile;
import holdfast.checks.host.NextKernel;
import holdfast.cli.console.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(packages = "holdfast", importOptions = ArchitectureTest.MainClassesOnly.class)
final class ArchitectureTest {

    private static final DescribedPredicate<JavaClass> JAVA_CHECKS = assignableTo(Check.class)
            .and(not(INTERFACES))
            // Their check files define them.
            .and(not(assignableTo(ExtendedCheck.class)))
            .and(not(resideInAnyPackage("holdfast.audit.checkfile", "holdfast.checks")));

    /** Matches calls, method references and field accesses by the member's full name. */
    private static DescribedPredicate<JavaAccess<?>> member(String regex) {
        return DescribedPredicate.describe(
                regex, access -> access.getTarget().getFullName().matches(regex));
    }

    /** Excludes test directories and test JARs. */
    static final class MainClassesOnly implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    private static final String[] ADD_ONS = {
        "holdfast.operation.maintenance..",
        "holdfast.operation.token..",
        "holdfast.operation.grant..",
        "holdfast.output.evidence..",
        "holdfast.output.kubernetes.."
    };

    /** The checks, and every package of holdfast that they may use. */
    private static final String[] EVALUATION = {
        "holdfast.checks.*..",
        "holdfast.model..",
        "holdfast.audit.check",
        "holdfast.remote.remedy",
        "holdfast.remote.cached",
        "holdfast.remote.probe",
        "holdfast.base.text"
    };

    @ArchTest
    static final ArchRule checks_are_pure = classes()
            .that()
            .resideInAPackage("holdfast.checks.*..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(EVALUATION)
                    .or(resideInAnyPackage(
                            "java.lang..",
                            "java.util..",
                            "java.time..",
                            "com.github.difflib..",
                            "org.jspecify..",
                            "com.google.errorprone.annotations.."))
                    // The record only describes a template. Its package also loads and renders templates.
                    .or(JavaClass.Predicates.equivalentTo(Snippet.class)))
            .because("a check that does its own I/O, sleeps or prints cannot be shared, planned or tested");

    @ArchTest
    static final ArchRule checks_do_not_access_the_local_machine = noClasses()
            .that()
            .resideInAnyPackage(EVALUATION)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Runtime.class, Thread.class, ProcessBuilder.class, java.util.Timer.class)
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.concurrent\\.(?!ConcurrentHashMap|atomic\\.).*")
            .orShould()
            .accessTargetWhere(member("java\\.lang\\.System\\.(?!arraycopy).*|java\\..*\\.parallel(?:Stream)?\\(\\)"));

    @ArchTest
    static final ArchRule checks_do_not_read_the_clock = noClasses()
            .that()
            .resideInAnyPackage(EVALUATION)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(java.time.Clock.class, java.time.InstantSource.class, java.util.Calendar.class)
            .orShould()
            .accessTargetWhere(member("java\\.time\\.\\w+\\.now\\(.*|java\\.util\\.Date\\.<init>\\(\\)"))
            .because("the same facts must always give the same result");

    @ArchTest
    static final ArchRule discovery_is_pure = noClasses()
            .that()
            .resideInAPackage("holdfast.inventory.discovery")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.io..",
                    "java.nio.file..",
                    "java.net.http..",
                    "holdfast.audit.query..",
                    "holdfast.audit.scan..",
                    "holdfast.remote.session..",
                    "holdfast.output.report..")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(System.class, Thread.class, java.time.Clock.class, java.net.Socket.class)
            .orShould()
            .callMethod(java.time.Instant.class, "now")
            .because("output from untrusted nodes is compared in code without network or file access");

    @ArchTest
    static final ArchRule drift_detection_uses_no_clock_or_io = noClasses()
            .that()
            .resideInAPackage("holdfast.audit.drift")
            .or()
            .haveSimpleNameStartingWith("Notification")
            .or()
            .haveFullyQualifiedName("holdfast.output.notify.AlertCondition")
            .or()
            .haveFullyQualifiedName("holdfast.audit.result.WaiverReview")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.io..", "java.nio.file..", "java.net..", "java.sql..")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(System.class, Thread.class, ProcessBuilder.class, java.time.Clock.class)
            .orShould()
            .callMethod(java.time.Instant.class, "now")
            .because("comparing the same two runs must always give the same differences");

    @ArchTest
    static final ArchRule programs_start_in_the_users_locale = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.base.process", "holdfast.lab..")
            .should()
            .accessTargetWhere(member("java\\.lang\\.(?:ProcessBuilder\\.start|Runtime\\.exec).*"))
            .because("UserLocale must remove the locale that the launcher has set for Java");

    @ArchTest
    static final ArchRule only_notifications_and_downloads_use_http = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.output.notify", "holdfast.output.download", "holdfast.lab..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.net.http..")
            .because("everything else reaches the nodes over SSH");

    @ArchTest
    static final ArchRule check_packages_are_independent = slices().matching("holdfast.checks.(*)..")
            .should()
            .notDependOnEachOther()
            // updates.running must expect the same kernel as host.boots.
            .ignoreDependency(DescribedPredicate.alwaysTrue(), JavaClass.Predicates.type(NextKernel.class))
            // time.synchronized names the rule that blocks NTP.
            .ignoreDependency(DescribedPredicate.alwaysTrue(), JavaClass.Predicates.belongToAnyOf(FirewallFile.class));

    @ArchTest
    static final ArchRule core_depends_on_no_add_on = noClasses()
            .that()
            .resideOutsideOfPackages(ADD_ONS)
            .and()
            .resideOutsideOfPackages("holdfast.cli..", "holdfast.checks..", "holdfast.lab..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ADD_ONS)
            .because("scans and fixes must be understandable without maintenance, tokens, evidence and Kubernetes");

    @ArchTest
    static void no_package_has_more_than_sixty_files(JavaClasses all) {
        Map<String, Long> files = all.stream()
                .filter(JavaClass::isTopLevelClass)
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        assertThat(files).allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(60));
    }

    /** The classes through which stored data enters the program. */
    private static final String READERS =
            "LineCodec|LockProgress|PlanJson|Policies|PolicyLayer|JsonReader|BaselineReader";

    @ArchTest
    static final ArchRule only_readers_know_older_formats = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.format..", "holdfast.output.store")
            .and()
            .haveNameNotMatching(".*\\.(%s)(\\$.*)?".formatted(READERS))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("holdfast.format..")
            .because("all other code sees only today's types");

    @ArchTest
    static final ArchRule no_package_cycles =
            slices().matching("holdfast.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule only_node_ssh_uses_mina = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.remote.node.ssh..", "holdfast.lab..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.sshd..", "org.bouncycastle..");

    @ArchTest
    static final ArchRule only_template_uses_freemarker = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.base.template..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("freemarker..");

    @ArchTest
    static final ArchRule only_notify_uses_the_mail_library = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.output.notify")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("jakarta.mail..", "org.eclipse.angus..");

    @ArchTest
    static final ArchRule only_report_uses_csv_and_markdown = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.output.report")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.commons.csv..", "org.commonmark..");

    @ArchTest
    static final ArchRule only_problem_uses_commons_text = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.base.problem")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.commons.text..");

    @ArchTest
    static final ArchRule only_backup_and_token_use_archives = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.output.backup", "holdfast.operation.token")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.commons.compress..");

    @ArchTest
    static final ArchRule only_yaml_uses_the_yaml_parser = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.base.yaml..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.yaml..");

    @ArchTest
    static final ArchRule only_store_and_its_migrations_use_databases = noClasses()
            .that()
            .resideOutsideOfPackages("holdfast.output.store", "holdfast.format.history")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql..", "javax.sql..", "org.sqlite..", "org.postgresql..");

    @ArchTest
    static final ArchRule store_does_not_connect_to_nodes = classes()
            .that()
            .resideInAPackage("holdfast.output.store")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "holdfast.output.store",
                    "holdfast.output.report.json",
                    "holdfast.audit.result",
                    "holdfast.operation.journal",
                    "holdfast.remote.cached",
                    "holdfast.format",
                    "holdfast.format.history",
                    "holdfast.base.text",
                    "java..",
                    "org.sqlite..",
                    "org.postgresql..",
                    "tools.jackson..",
                    "org.jspecify..",
                    "com.google.errorprone.annotations..");

    @ArchTest
    static final ArchRule results_are_plain_data = noClasses()
            .that()
            .resideInAPackage("holdfast.audit.result")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "holdfast.audit.query..",
                    "holdfast.audit.scan..",
                    "holdfast.remote.session..",
                    "holdfast.output.report..",
                    "java.util.concurrent..",
                    "java.io..",
                    "java.nio.file..")
            .because(
                    "reports, the history and notifications need the results, not the threads and scripts behind them");

    private static final String[] SHARED_BY_COMMANDS = {
        "holdfast.cli.arguments", "holdfast.cli.console", "holdfast.cli.options", "holdfast.cli.settings"
    };

    @ArchTest
    static final ArchRule shared_cli_packages_depend_on_no_command = noClasses()
            .that()
            .resideInAnyPackage(SHARED_BY_COMMANDS)
            .should()
            .dependOnClassesThat(resideInAPackage("holdfast.cli..").and(not(resideInAnyPackage(SHARED_BY_COMMANDS))))
            .because("a command is selected by its first word and loaded without the other commands");

    @ArchTest
    static final ArchRule commands_get_their_checks_from_the_registry = noClasses()
            .that()
            .resideInAPackage("holdfast.cli..")
            .and()
            .doNotBelongToAnyOf(Environment.class)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Catalogue.class)
            .because("the list of built-in checks lacks those from files");

    @ArchTest
    static final ArchRule only_cli_uses_picocli = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("picocli..");

    @ArchTest
    static final ArchRule only_cli_prints = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.cli..")
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err")
            .orShould()
            .callMethod(Throwable.class, "printStackTrace");

    @ArchTest
    static final ArchRule only_cli_exits_the_process = noClasses()
            .that()
            .resideOutsideOfPackage("holdfast.cli..")
            .should()
            .callMethod(System.class, "exit", int.class)
            .orShould()
            .callMethod(Runtime.class, "halt", int.class);

    @ArchTest
    static final ArchRule checks_are_final_and_described = classes()
            .that(JAVA_CHECKS)
            .should()
            .haveModifier(JavaModifier.FINAL)
            .andShould()
            .bePublic()
            .andShould()
            .beAnnotatedWith(CheckInfo.class);

    @ArchTest
    static void every_package_is_null_marked(JavaClasses all) {
        assertThat(all.stream()
                        .filter(type -> !type.getPackageName().isEmpty())
                        .map(JavaClass::getPackage)
                        .filter(of -> !of.isAnnotatedWith(NullMarked.class))
                        .map(JavaPackage::getName)
                        .distinct())
                .isEmpty();
    }

    /** A name in an import, a stack trace or a search then identifies one file. */
    @ArchTest
    static void no_two_files_have_the_same_name(JavaClasses all) {
        assertThat(all.stream()
                        .filter(JavaClass::isTopLevelClass)
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.equals("package-info")))
                .doesNotHaveDuplicates();
    }

    @ArchTest
    static void layers_depend_only_on_the_layers_below(JavaClasses all) throws IOException {
        String page = Files.readString(Path.of("../docs/internals/architecture.md"));
        // The table in the documentation is the rule.
        List<String> layers = page.substring(page.indexOf("## Layers"), page.indexOf("### Where a subject lives"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("`", -1)[1])
                .toList();
        Architectures.LayeredArchitecture rule = Architectures.layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitecture();
        for (String layer : layers) {
            rule = rule.layer(layer).definedBy("holdfast." + layer + "..");
        }
        rule = rule.whereLayer(layers.getFirst()).mayNotBeAccessedByAnyLayer();
        for (int i = 1; i < layers.size(); i++) {
            rule = rule.whereLayer(layers.get(i))
                    .mayOnlyBeAccessedByLayers(layers.subList(0, i).toArray(String[]::new));
        }
        rule.check(all);
    }

    @ArchTest
    static void catalog_lists_every_check_once_sorted_by_id(JavaClasses all) {
        assertThat(Catalogue.ALL)
                .extracting(check -> check.getClass().getName())
                .filteredOn(name -> !name.equals("holdfast.checks.CoreCheck"))
                .containsExactlyInAnyOrderElementsOf(
                        all.stream().filter(JAVA_CHECKS).map(JavaClass::getName).toList());
        assertThat(Catalogue.ALL).extracting(Check::id).isSorted();
    }

    @ArchTest
    static void every_check_has_page_with_required_sections(JavaClasses all) {
        assertThat(Catalogue.ALL)
                .allSatisfy(check -> assertThat(Pages.text(check))
                        .contains("# " + check.definition().title(), "## Why", "## When not", "## References"));
    }

    @ArchTest
    static void every_check_has_valid_id_title_and_references(JavaClasses all) {
        assertThat(Catalogue.ALL).allSatisfy(check -> {
            assertThat(check.id()).matches("[a-z]+\\.[a-z]+(-[a-z]+)*");
            assertThat(check.definition().title())
                    .isNotBlank()
                    .doesNotEndWith(".")
                    .doesNotStartWithIgnoringCase("ensure");
            assertThat(check.definition().references()).isNotEmpty();
        });
    }
}
