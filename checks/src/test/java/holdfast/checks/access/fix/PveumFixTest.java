package holdfast.checks.access.fix;

import static holdfast.checks.access.AccessFixture.in;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Queries;
import holdfast.checks.access.Administrators;
import holdfast.checks.access.ApprovedList;
import holdfast.checks.access.ExpiredTokens;
import holdfast.checks.access.OrphanedAcls;
import holdfast.checks.access.RealmEncryption;
import holdfast.checks.access.TokenExpiry;
import holdfast.checks.access.TokenOwnership;
import holdfast.checks.access.TokenPrivilegeSeparation;
import holdfast.checks.access.UnknownPrivileges;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of the fixes in a shell, with a stub pveum that only records its arguments. */
final class PveumFixTest {

    private static final String PVEUM = """
            #!/bin/sh
            [ "$*" = "user token add ci@pve run --privsep 1 --expire 1577836800 --comment nightly 'builds'" ] && echo secret
            printf 'pveum' >>"$CALLS"
            for word; do printf ' [%s]' "$word" >>"$CALLS"; done
            printf ' %s\\n' "${LC_ALL-}" >>"$CALLS"
            """;

    @TempDir
    Path directory;

    private static List<Change.Run> runs(CheckBench bench) {
        List<Change.Run> runs = new ArrayList<>();
        bench.fixedBy(steps -> Queries.actions(steps).stream()
                .filter(change -> !(change instanceof Change.Gain))
                .forEach(change -> {
                    assertThat(change).isInstanceOf(Change.Run.class);
                    runs.add((Change.Run) change);
                }));
        return runs;
    }

    /** Returns the pveum calls of a command, which must succeed without output. */
    private String calls(String command, String userCfg) {
        try {
            Path cfg = Files.writeString(directory.resolve("user.cfg"), userCfg);
            Path calls = Files.writeString(directory.resolve("calls"), "");
            Path pveum = Files.writeString(directory.resolve("pveum"), PVEUM);
            assertThat(pveum.toFile().setExecutable(true)).isTrue();
            ProcessBuilder shell = new ProcessBuilder(
                            "/bin/sh", "-c", command.replace("/etc/pve/user.cfg", cfg.toString()))
                    .redirectErrorStream(true);
            shell.environment().put("CALLS", calls.toString());
            shell.environment().put("PATH", directory + ":/usr/bin:/bin");
            shell.environment().put("LC_ALL", "C");
            Process process = shell.start();
            String output;
            try (InputStream out = process.getInputStream()) {
                output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            }
            assertThat(process.waitFor()).as(output).isZero();
            assertThat(output).isEmpty();
            return Files.readString(calls);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    // ------------------------------------------------------------------ expired tokens

    private static final String EXPIRED = """
            user:ci@pve:1:0::::::
            token:ci@pve!run:1577836800:1:nightly 'builds':
            acl:0:/vms/100:ci@pve!run:PVEVMUser,PVEAuditor:
            """;

    @Test
    void expiredTokenIsRemovedWithItsEntries() {
        Change.Run run =
                runs(bench(new ExpiredTokens(), with(EXPIRED).source())).get(0);
        assertThat(run.purpose()).isEqualTo("remove the expired token ci@pve!run");
        assertThat(calls(run.command(), EXPIRED)).isEqualTo("""
                pveum [acl] [delete] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C
                pveum [acl] [delete] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEAuditor] C
                pveum [user] [token] [remove] [ci@pve] [run] C
                """);
    }

    @Test
    void removedOrRenewedTokenIsLeftUnchanged() {
        Change.Run run =
                runs(bench(new ExpiredTokens(), with(EXPIRED).source())).get(0);
        assertThat(calls(run.command(), "user:ci@pve:1:0::::::\n")).isEmpty();
        assertThat(calls(run.command(), EXPIRED.replace("1577836800", "0"))).isEmpty();
        assertThat(calls(run.command(), "")).isEmpty();
    }

    @Test
    void undoRecreatesTokenWithoutPrintingSecret() {
        Change.Run run =
                runs(bench(new ExpiredTokens(), with(EXPIRED).source())).get(0);
        assertThat(calls(run.undo(), "user:ci@pve:1:0::::::\n")).isEqualTo("""
                pveum [user] [token] [add] [ci@pve] [run] [--privsep] [1] [--expire] [1577836800] [--comment] [nightly 'builds'] C.UTF-8
                pveum [acl] [modify] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] [--propagate] [0] C
                pveum [acl] [modify] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEAuditor] [--propagate] [0] C
                """);
        assertThat(calls(run.undo(), EXPIRED)).doesNotContain("[add]").contains("[acl] [modify]");
        assertThat(calls(run.undo(), "user:other@pve:1:0::::::\n")).isEmpty();
    }

    @Test
    void recentlyExpiredTokenIsRemovedOnlyWithRevokeOption() {
        String recent = "user:ci@pve:1:0::::::\ntoken:ci@pve!new:%d:1::\n".formatted(in(-89));
        bench(new ExpiredTokens(), with(recent).source())
                .refusesToFix("ci@pve!new expired less than 90 days ago")
                .advising("holdfast fix --checks access.expired-tokens --revoke");

        assertThat(runs(bench(new ExpiredTokens(), with(recent).source()).revokingInUse()))
                .extracting(Change.Run::purpose)
                .containsExactly("remove the expired token ci@pve!new");
    }

    @Test
    void oldTokenIsRemovedAndListedWhileARecentOneStays() {
        String both =
                "user:ci@pve:1:0::::::\ntoken:ci@pve!new:%d:1::\ntoken:ci@pve!old:%d:1::\n".formatted(in(-1), in(-91));
        bench(new ExpiredTokens(), with(both).source()).fixedBy(steps -> {
            assertThat(steps.isComplete()).isFalse();
            assertThat(steps.changes())
                    .filteredOn(Change.Run.class::isInstance)
                    .singleElement()
                    .satisfies(run -> assertThat(AccessEdits.removesToken(((Change.Run) run).effects()))
                            .isTrue());
            assertThat(steps.changes())
                    .anySatisfy(change -> assertThat(change)
                            .isInstanceOfSatisfying(
                                    Change.Precondition.class,
                                    ends -> assertThat(ends.why()).endsWith(": ci@pve!old")));
        });
    }

    @Test
    void tokenInUseIsNotRemoved() {
        bench(new ExpiredTokens(), with(EXPIRED).source())
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', in_use: true } ] } ] }")
                .refusesToFix("the access list marks ci@pve!run as in_use");
        bench(new ExpiredTokens(), with(EXPIRED).source().fails("proxmox.certificates", 1, "read error"))
                .under("access: { lists: [ { cluster: 'ca-key:1234' } ] }")
                .refusesToFix("pve-root-ca.pem could not be read");
    }

    @Test
    void tokenInUseIsRemovedWithRevokeOption() {
        String list = "access: { lists: [ { tokens: [ { id: 'ci@pve!run', in_use: true } ] } ] }";
        bench(new ExpiredTokens(), with(EXPIRED).source())
                .under(list)
                .revokingInUse()
                .fixedBy(steps -> {
                    assertThat(steps.changes())
                            .filteredOn(Change.Run.class::isInstance)
                            .hasSize(1);
                    assertThat(steps.notes())
                            .contains(
                                    "--revoke was given: ci@pve!run will be removed despite in_use in the access list");
                });
        bench(new ExpiredTokens(), with(EXPIRED).source())
                .revokingInUse()
                .fixedBy(steps -> assertThat(steps.notes()).noneMatch(note -> note.contains("--revoke")));
    }

    // ------------------------------------------------------------------ expiry

    @Test
    void expiryIsSetToLastAllowedDayAndCanBeUndone() {
        String cfg = "user:ci@pve:1:0::::::\ntoken: ci@pve!run : 0 :1::\n";
        Change.Run run = runs(bench(new TokenExpiry(), with(cfg).source())).get(0);
        String set = cfg.replace(" 0 ", Long.toString(in(365)));
        assertThat(run.purpose()).isEqualTo("set token ci@pve!run to expire on 2027-11-22");
        assertThat(calls(run.command(), cfg))
                .isEqualTo("pveum [user] [token] [modify] [ci@pve] [run] [--expire] [%d] C\n".formatted(in(365)));
        assertThat(calls(run.command(), set)).isEmpty();
        assertThat(calls(run.undo(), set)).isEqualTo("pveum [user] [token] [modify] [ci@pve] [run] [--expire] [0] C\n");
        assertThat(calls(run.undo(), cfg)).isEmpty();
        bench(new TokenExpiry(), with(set).source()).passes();
    }

    @Test
    void fixNeverExpiresTokenImmediately() {
        bench(new TokenExpiry(), with("token:root@pam!run:0:1::\n").source())
                .under("access: { token_max_days: 0 }")
                .refusesToFix("every token would expire immediately");
    }

    // ------------------------------------------------------------------ privilege separation

    private static final String OPEN = """
            user:ci@pve:1:0::::::
            token:ci@pve!run:0:0::
            group:builders:ci@pve::
            acl:1:/pool/prod:ci@pve:PVEVMUser:
            acl:0:/storage:@builders:PVEDatastoreUser:
            acl:1:/storage/local:@builders:NoAccess:
            """;

    private List<String> calls(List<Change.Run> runs, String userCfg) {
        return runs.stream()
                .flatMap(run -> calls(run.command(), userCfg).lines())
                .toList();
    }

    private List<String> undone(List<Change.Run> runs, String userCfg) {
        return runs.reversed().stream()
                .flatMap(run -> calls(run.undo(), userCfg).lines())
                .toList();
    }

    @Test
    void privilegeSeparationIsEnabledAfterListedGrants() {
        CheckBench bench = bench(new TokenPrivilegeSeparation(), with(OPEN).source())
                .under(
                        "access: { lists: [ { tokens: [ { id: 'ci@pve!run' } ], acl: [ { path: /vms/100, subject: 'ci@pve!run', role: PVEVMUser, propagate: false } ] } ] }");
        List<Change.Run> runs = runs(bench);
        assertThat(calls(runs, OPEN))
                .containsExactly(
                        "pveum [acl] [modify] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] [--propagate] [0] C",
                        "pveum [user] [token] [modify] [ci@pve] [run] [--privsep] [1] C");
        String after = OPEN.replace(":0:0:", ":0:1:") + "acl:0:/vms/100:ci@pve!run:PVEVMUser:\n";
        assertThat(undone(runs, after))
                .containsExactly(
                        "pveum [user] [token] [modify] [ci@pve] [run] [--privsep] [0] C",
                        "pveum [acl] [delete] [/vms/100] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C");
        assertThat(undone(runs, "user:ci@pve:1:0::::::\n")).isEmpty();
        bench.fixedBy(
                steps -> assertThat(Queries.ends(steps))
                        .containsExactly(
                                "ci@pve!run keeps the permissions from the access list and loses privileges on 2 paths: /pool/prod (VM.Audit, VM.Backup, VM.Config.CDROM and 7 more); /storage (Datastore.AllocateSpace, Datastore.Audit)"));
    }

    @Test
    void tokenWithoutAccessListKeepsPermissionsOfUser() {
        List<Change.Run> runs =
                runs(bench(new TokenPrivilegeSeparation(), with(OPEN).source()));
        assertThat(calls(runs, OPEN))
                .containsExactly(
                        "pveum [acl] [modify] [/pool/prod] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C",
                        "pveum [acl] [modify] [/storage] [--tokens] [ci@pve!run] [--roles] [PVEDatastoreUser] [--propagate] [0] C",
                        "pveum [user] [token] [modify] [ci@pve] [run] [--privsep] [1] C");
        bench(new TokenPrivilegeSeparation(), with(OPEN).source())
                .fixedBy(
                        steps -> assertThat(steps.notes())
                                .containsExactly(
                                        "ci@pve!run keeps its current permissions because the ACL entries of ci@pve are copied to it (2 entries); narrow them afterward"));
        // Running the command again changes nothing.
        assertThat(calls(runs.get(2).command(), OPEN.replace(":0:0:", ":0:1:"))).isEmpty();
    }

    @Test
    void privilegeSeparationIsRefusedIfTokenWouldLosePermissions() {
        bench(
                        new TokenPrivilegeSeparation(),
                        with(OPEN + "acl:1:/pool/prod/web:ci@pve!run:PVEAuditor:\n")
                                .source())
                .refusesToFix("ci@pve!run would lose privileges on /pool/prod/web");
        bench(
                        new TokenPrivilegeSeparation(),
                        with(OPEN + "acl:1:/pools/x:@builders:PVEAuditor:\n").source())
                .refusesToFix("which pveum cannot copy because the path is not valid");
    }

    @Test
    void administratorTokenIsSeparatedOnlyWithAccessList() {
        String cfg = "token:root@pam!run:0:0::\n";
        bench(new TokenPrivilegeSeparation(), with(cfg).source())
                .refusesToFix("copying the user's entries would make the token an administrator");
        assertThat(calls(
                        runs(
                                bench(new TokenPrivilegeSeparation(), with(cfg).source())
                                        .under(
                                                "access: { lists: [ { tokens: [ { id: 'root@pam!run' } ], acl: [ { path: /nodes, subject: 'root@pam!run', role: PVEAuditor } ] } ] }")),
                        cfg))
                .containsExactly(
                        "pveum [acl] [modify] [/nodes] [--tokens] [root@pam!run] [--roles] [PVEAuditor] C",
                        "pveum [user] [token] [modify] [root@pam] [run] [--privsep] [1] C");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    { tokens: [ { id: 'ci@pve!run' } ] } | grants no permissions to ci@pve!run
                    { tokens: [ { id: 'ci@pve!run', privilege_separation: false } ] } | disables privilege separation for ci@pve!run
                    { acl: [ { path: /vms, subject: 'ci@pve!run', role: NoAccess } ] } | grants no permissions to ci@pve!run
                    { acl: [ { path: /vms, subject: 'ci@pve!run', role: Deploy } ] } | the role does not exist
                    """)
    void incompleteAccessListRefusesPrivilegeSeparation(String list, String why) {
        bench(new TokenPrivilegeSeparation(), with(OPEN).source())
                .under("access: { lists: [ %s ] }".formatted(list))
                .refusesToFix(why);
    }

    // ------------------------------------------------------------------ administrators

    private static final String WITH_ADMINISTRATORS = """
            user:mallory@pve:1:0::::::
            user:ci@pve:1:0::::::
            token:ci@pve!run:0:1::
            group:ops:mallory@pve::
            acl:1:/:mallory@pve,ci@pve!run:Administrator:
            acl:1:/:mallory@pve:PVEAuditor:
            """;

    private static final String NARROW = """
            access: { lists: [ {
              users: [ { id: mallory@pve }, { id: ci@pve } ], tokens: [ { id: 'ci@pve!run' } ],
              acl: [
                { path: /vms, subject: mallory@pve, role: PVEVMAdmin },
                { path: /pool/prod, subject: 'ci@pve!run', role: PVEVMUser } ] } ] }
            """;

    @Test
    void savedPlanComparesLossesThatTheSentenceOmits() {
        Change.Precondition saved = lossWithGuest(901);
        Change.Precondition later = lossWithGuest(902);

        assertThat(later.why()).isEqualTo(saved.why());
        assertThat(later.identity())
                .isNotEqualTo(saved.identity())
                .isEqualTo(lossWithGuest(902).identity());
    }

    private static Change.Precondition lossWithGuest(int id) {
        String entry = "acl:1:/vms/100:ci@pve:PVEAuditor:\nacl:1:/vms/%d:ci@pve:PVEAuditor:\n".formatted(id);
        return Queries.query(
                (Remedy.Steps) bench(
                                new Administrators(),
                                with(WITH_ADMINISTRATORS + entry).source())
                        .under(NARROW)
                        .remedy(),
                "mallory@pve lose");
    }

    @Test
    void listedGrantsAreAddedBeforeAdministratorRoleIsRemoved() {
        List<Change.Run> runs = runs(
                bench(new Administrators(), with(WITH_ADMINISTRATORS).source()).under(NARROW));
        assertThat(calls(runs, WITH_ADMINISTRATORS))
                .containsExactly(
                        "pveum [acl] [modify] [/vms] [--users] [mallory@pve] [--roles] [PVEVMAdmin] C",
                        "pveum [acl] [modify] [/pool/prod] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C",
                        "pveum [acl] [delete] [/] [--users] [mallory@pve] [--roles] [Administrator] C",
                        "pveum [acl] [delete] [/] [--tokens] [ci@pve!run] [--roles] [Administrator] C");
        assertThat(undone(runs, WITH_ADMINISTRATORS).subList(0, 2))
                .containsExactly(
                        "pveum [acl] [modify] [/] [--tokens] [ci@pve!run] [--roles] [Administrator] C",
                        "pveum [acl] [modify] [/] [--users] [mallory@pve] [--roles] [Administrator] C");
    }

    @Test
    void unseparatedAdministratorTokenIsNarrowedAndSeparated() {
        String cfg = "user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:0::\nacl:1:/:ci@pve:Administrator:\n";
        assertThat(calls(
                        runs(
                                bench(new Administrators(), with(cfg).source())
                                        .under(
                                                "access: { administrators: [ci@pve], lists: [ { tokens: [ { id: 'ci@pve!run' } ], acl: [ { path: /vms, subject: 'ci@pve!run', role: PVEVMUser } ] } ] }")),
                        cfg))
                .containsExactly(
                        "pveum [acl] [modify] [/vms] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C",
                        "pveum [user] [token] [modify] [ci@pve] [run] [--privsep] [1] C");
    }

    @Test
    void fixIsRefusedWithoutReplacementPermissions() {
        bench(new Administrators(), with(WITH_ADMINISTRATORS).source())
                .refusesToFix("the policy has no access list that specifies which permissions");
        bench(new Administrators(), with(WITH_ADMINISTRATORS).source())
                .under("access: { lists: [ { users: [ { id: mallory@pve } ] } ] }")
                .refusesToFix(
                        "the access list grants no permissions to mallory@pve; ci@pve!run is not in the access list");
        bench(new Administrators(), with(WITH_ADMINISTRATORS).source())
                .under(NARROW.replace(
                        "/vms, subject: mallory@pve, role: PVEVMAdmin", "/, subject: mallory@pve, role: Administrator"))
                .refusesToFix(
                        "the access list grants Administrator on / to mallory@pve, which is not in access.administrators");
    }

    @Test
    void fixIsRefusedIfApprovedGroupMemberWouldLosePrivileges() {
        // The user's own entry on / hides the group's entry, which would apply without it.
        bench(
                        new Administrators(),
                        with(WITH_ADMINISTRATORS
                                        + "user:anna@pve:1:0::::::\ngroup:ops:mallory@pve,anna@pve::\nacl:1:/:@ops:Administrator:\n")
                                .source())
                .under(NARROW.replace("access: {", "access: { administrators: [anna@pve],")
                        .replace(
                                "acl: [",
                                "groups: [ { name: ops } ], acl: [ { path: /vms, subject: '@ops', role: PVEVMUser },"))
                .refusesToFix("approved administrator anna@pve would lose administrator privileges");
    }

    @Test
    void lastUsableAdministratorIsNotRemoved() {
        bench(
                        new Administrators(),
                        with(WITH_ADMINISTRATORS + "user:root@pam:0:0::::::\n").source())
                .under(NARROW)
                .refusesToFix("no administrator would be able to log in after the fix");
    }

    @Test
    void temporaryAdministratorDoesNotReplaceTheLastPermanentOne() {
        String anna = WITH_ADMINISTRATORS + "user:root@pam:0:0::::::\nuser:anna@pve:1:0::::::\n";
        String granted = anna + "role:%1$s:Permissions.Modify,Sys.Modify:\nacl:1:/:anna@pve:%1$s:\n";
        String policy = NARROW.replace("{ lists", "{ administrators: [anna@pve], lists");
        assertThat(runs(bench(
                                new Administrators(),
                                with(granted.formatted("Admin2"))
                                        .passwords("anna\n")
                                        .source())
                        .under(policy)))
                .isNotEmpty();
        bench(
                        new Administrators(),
                        with(granted.formatted("holdfast-until-20990101T000000Z-incident-1"))
                                .passwords("anna\n")
                                .source())
                .under(policy)
                .refusesToFix("no administrator would be able to log in after the fix");
    }

    // ------------------------------------------------------------------ access list

    private static final String CHANGED = """
            user:ci@pve:1:0::::::
            role:Restart:VM.Audit,VM.PowerMgmt,VM.Allocate:
            acl:1:/vms:ci@pve:Restart:
            acl:1:/storage:ci@pve:PVEDatastoreAdmin:
            """;

    private static final String APPROVED = """
            access: { lists: [ { users: [ { id: ci@pve } ],
              roles: [ { name: Restart, privileges: [VM.Audit, VM.PowerMgmt] }, { name: Look, privileges: [VM.Audit] } ],
              acl: [ { path: /vms, subject: ci@pve, role: Restart, propagate: false },
                     { path: /pool/prod, subject: ci@pve, role: Look } ] } ] }
            """;

    @Test
    void fixAlignsRolesAndEntriesAndRemovesExtrasLast() {
        CheckBench bench = bench(new ApprovedList(), with(CHANGED).source()).under(APPROVED);
        List<Change.Run> runs = runs(bench);
        assertThat(calls(runs, CHANGED))
                .containsExactlyInAnyOrder(
                        "pveum [role] [modify] [Restart] [--privs] [VM.Audit,VM.PowerMgmt] C",
                        "pveum [role] [add] [Look] [--privs] [VM.Audit] C",
                        "pveum [acl] [modify] [/vms] [--users] [ci@pve] [--roles] [Restart] [--propagate] [0] C",
                        "pveum [acl] [modify] [/pool/prod] [--users] [ci@pve] [--roles] [Look] C",
                        "pveum [acl] [delete] [/storage] [--users] [ci@pve] [--roles] [PVEDatastoreAdmin] C");
        assertThat(runs.getLast().purpose()).isEqualTo("remove the ACL entry PVEDatastoreAdmin on /storage for ci@pve");
        assertThat(undone(runs, CHANGED + "role:Look:VM.Audit:\n"))
                .containsExactlyInAnyOrder(
                        "pveum [acl] [modify] [/storage] [--users] [ci@pve] [--roles] [PVEDatastoreAdmin] C",
                        "pveum [acl] [delete] [/pool/prod] [--users] [ci@pve] [--roles] [Look] C",
                        "pveum [acl] [modify] [/vms] [--users] [ci@pve] [--roles] [Restart] C",
                        "pveum [role] [delete] [Look] C",
                        "pveum [role] [modify] [Restart] [--privs] [VM.Allocate,VM.Audit,VM.PowerMgmt] C")
                .startsWith("pveum [acl] [modify] [/storage] [--users] [ci@pve] [--roles] [PVEDatastoreAdmin] C");
        bench.fixedBy(
                steps -> assertThat(steps.notes())
                        .contains(
                                "PVEDatastoreAdmin on /storage for ci@pve will be removed: the access list does not grant it to ci@pve"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    user:new@pve:1:0:::::: | user new@pve requires a manual change: not in the access list
                    group:ops:ci@pve:: | group ops requires a manual change: not in the access list
                    token:ci@pve!xy:0:1:: | token ci@pve!xy requires a manual change: not in the access list
                    role:Other:VM.Audit: | role Other requires a manual change: not in the access list
                    user:ci@pve:0:0:::::: | user ci@pve requires a manual change: disabled, never expires instead of
                    acl:1:/vms:gone@pve:PVEVMUser: | pveum cannot remove the entries of a user or group that does not exist
                    """)
    void differencesRequiringManualDecisionAreRefused(String line, String why) {
        bench(new ApprovedList(), with(CHANGED + line + "\n").source())
                .under(APPROVED)
                .refusesToFix(why);
    }

    @Test
    void fixSetsPrivilegeSeparationButNotExpiry() {
        String cfg = "user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:0::\n";
        String list =
                "access: { lists: [ { users: [ { id: ci@pve } ], tokens: [ { id: 'ci@pve!run' } ], acl: [ { path: /vms, subject: 'ci@pve!run', role: PVEVMUser } ] } ] }";
        assertThat(calls(runs(bench(new ApprovedList(), with(cfg).source()).under(list)), cfg))
                .containsExactly(
                        "pveum [acl] [modify] [/vms] [--tokens] [ci@pve!run] [--roles] [PVEVMUser] C",
                        "pveum [user] [token] [modify] [ci@pve] [run] [--privsep] [1] C");
        bench(new ApprovedList(), with(cfg.replace("run:0:", "run:1893456000:")).source())
                .under(list)
                .refusesToFix(
                        "token ci@pve!run requires a manual change: privilege separation, expires 2030-01-01 instead of");
    }

    @Test
    void emptyAclListRemovesNothing() {
        bench(
                        new ApprovedList(),
                        with("user:ci@pve:1:0::::::\nacl:1:/vms:ci@pve:PVEVMUser:\n")
                                .source())
                .under("access: { lists: [ { users: [ { id: ci@pve } ] } ] }")
                .refusesToFix(
                        "PVEVMUser on /vms for ci@pve is not in the access list but cannot be removed: the access list grants no permissions");
    }

    @Test
    void accessListCannotDemoteApprovedAdministrator() {
        bench(
                        new ApprovedList(),
                        with("user:ci@pve:1:0::::::\nacl:1:/:ci@pve:Administrator:\n")
                                .source())
                .under(
                        "access: { administrators: [ci@pve], lists: [ { users: [ { id: ci@pve } ], acl: [ { path: /vms, subject: ci@pve, role: PVEVMUser } ] } ] }")
                .refusesToFix("ci@pve is in access.administrators but would lose administrator privileges");
    }

    @Test
    void roleThatProxmoxWouldRejectIsRefused() {
        bench(new ApprovedList(), with("user:ci@pve:1:0::::::\n").source())
                .under(
                        "access: { lists: [ { users: [ { id: ci@pve } ], roles: [ { name: pveOurs, privileges: [VM.Audit] } ] } ] }")
                .refusesToFix("pveum cannot change role pveOurs: the name is reserved for built-in roles");
        bench(new ApprovedList(), with("user:ci@pve:1:0::::::\n").source())
                .under(
                        "access: { lists: [ { users: [ { id: ci@pve } ], roles: [ { name: Old, privileges: [VM.Config] } ] } ] }")
                .refusesToFix(
                        "role Old in the access list has privileges that this Proxmox VE version does not support: VM.Config");
    }

    // ------------------------------------------------------------------ orphans

    @Test
    void orphanedEntriesAreRemovedViaTemporarySubject() {
        String cfg = "acl:1:/vms:gone@pve,@none:PVEVMUser:\nacl:1:/storage:gone@pve:PVEAuditor:\n";
        List<Change.Run> runs = runs(bench(new OrphanedAcls(), with(cfg).source()));
        assertThat(runs).hasSize(2);
        assertThat(calls(runs.get(0).command(), cfg)).isEqualTo("""
                pveum [user] [add] [gone@pve] [--enable] [0] C
                pveum [user] [delete] [gone@pve] C
                """);
        assertThat(calls(runs.get(1).command(), cfg)).isEqualTo("""
                pveum [group] [add] [none] C
                pveum [group] [delete] [none] C
                """);
    }

    @Test
    void userCreatedSinceScanIsNotDeleted() {
        String cfg = "acl:1:/vms:gone@pve,@none:PVEVMUser:\n";
        for (Change.Run run : runs(bench(new OrphanedAcls(), with(cfg).source()))) {
            assertThat(calls(run.command(), cfg + "user:gone@pve:1:0::::::\ngroup:none:::\n"))
                    .isEmpty();
        }
    }

    @Test
    void undoRestoresEntryOnDeletedGuest() {
        String cfg = "user:ci@pve:1:0::::::\nacl:0:/vms/999:ci@pve:PVEVMUser:\n";
        Change.Run run = runs(bench(new OrphanedAcls(), with(cfg).source())).get(0);
        assertThat(calls(run.command(), cfg))
                .isEqualTo("pveum [acl] [delete] [/vms/999] [--users] [ci@pve] [--roles] [PVEVMUser] C\n");
        assertThat(calls(run.undo(), cfg))
                .isEqualTo(
                        "pveum [acl] [modify] [/vms/999] [--users] [ci@pve] [--roles] [PVEVMUser] [--propagate] [0] C\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/pools/x1", "/access/realms/pve"})
    void entryOnInvalidPathHasNoUndo(String path) {
        String cfg = "user:ci@pve:1:0::::::\nacl:1:%s:ci@pve:PVEVMUser:\n".formatted(path);
        assertThat(runs(bench(new OrphanedAcls(), with(cfg).source())).get(0).undo())
                .isEmpty();
    }

    @Test
    void entriesOfNonexistentTokensAreDroppedByRewrite() {
        String cfg = "user:ci@pve:1:0::::::\nacl:1:/vms:ci@pve!none:PVEVMUser:\n";
        assertThat(calls(
                        runs(bench(new OrphanedAcls(), with(cfg).source()))
                                .get(0)
                                .command(),
                        cfg))
                .isEqualTo("pveum [user] [modify] [root@pam] C\n");
    }

    // ------------------------------------------------------------------ roles

    @Test
    void roleIsRewrittenWithSupportedPrivileges() {
        String cfg = "role:Console:VM.Console,VM.Audit,VM.Monitor:\nrole:Old:VM.Monitor:\n";
        List<Change.Run> runs = runs(bench(new UnknownPrivileges(), with(cfg).source()));
        assertThat(calls(runs.get(0).command(), cfg))
                .isEqualTo("pveum [role] [modify] [Console] [--privs] [VM.Audit,VM.Console] C\n");
        assertThat(calls(runs.get(1).command(), cfg)).isEqualTo("pveum [role] [modify] [Old] C\n");
        assertThat(calls(runs.get(0).command(), "")).isEmpty();
    }

    @Test
    void roleFixIsRefusedWithMixedVersions() {
        String cfg = "role:Old:VM.Monitor:\n";
        bench(
                        new UnknownPrivileges(),
                        with(cfg).member(1, 2).source(),
                        with(cfg).version("8.2.2").member(2, 2).source())
                .refusesToFix("the members run different versions");
    }

    // ------------------------------------------------------------------ refusals and notes

    /** A reason to refuse a fix also applies to doing it manually. */
    @Test
    void refusedFixIsNotOfferedAsAdvice() {
        bench(new TokenPrivilegeSeparation(), with("token:root@pam!run:0:0::\n").source())
                .refusesToFix("would make the token an administrator")
                .advising("holdfast token narrow 'root@pam!run'")
                .notAdvising("Administrator")
                .notAdvising("--privsep");
        bench(
                        new TokenPrivilegeSeparation(),
                        with(WITH_ADMINISTRATORS + "token:mallory@pve!x1:0:0::\n")
                                .source())
                .notAdvising("pveum acl modify '/'")
                .notAdvising("Administrator");
        bench(new ExpiredTokens(), with(EXPIRED).source())
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', in_use: true } ] } ] }")
                .notAdvising("pveum user token remove");
    }

    @Test
    void adviceMatchesFixAndStopsAtFirstFailure() {
        bench(new TokenPrivilegeSeparation(), with(OPEN).source())
                .advising(
                        "pveum acl modify '/pool/prod' --tokens 'ci@pve!run' --roles 'PVEVMUser' && pveum acl modify '/storage' --tokens 'ci@pve!run' --roles 'PVEDatastoreUser' --propagate 0 && { pveum user token modify 'ci@pve' 'run' --privsep 1 && pveum user token permissions 'ci@pve' 'run' --path '/pool/prod' --output-format json | grep -qF '\"VM.Audit\"' || { pveum user token modify 'ci@pve' 'run' --privsep 0; false; }; }");
        bench(new Administrators(), with(WITH_ADMINISTRATORS).source())
                .under(NARROW)
                .advising(
                        "--roles 'PVEVMUser' && pveum user permissions 'mallory@pve' --path '/' --output-format json | grep -qF");
    }

    @Test
    void planListsLostPrivilegesPerUser() {
        bench(new Administrators(), with(WITH_ADMINISTRATORS).source())
                .under(NARROW)
                .fixedBy(steps -> assertThat(Queries.ends(steps))
                        .anySatisfy(note -> assertThat(note)
                                .startsWith("mallory@pve loses ")
                                .contains(
                                        "Datastore.Allocate, Datastore.AllocateSpace, Datastore.AllocateTemplate and ")
                                .contains(" more on /")));
        String cfg = CHANGED + "group:team:eve@pve,fay@pve::\nacl:1:/storage:@team:PVEDatastoreUser:\n"
                + "user:eve@pve:1:0::::::\nuser:fay@pve:1:0::::::\n";
        bench(new ApprovedList(), with(cfg).source())
                .under(
                        APPROVED.replace(
                                "users: [",
                                "groups: [ { name: team, members: [eve@pve, fay@pve] } ], users: [ { id: eve@pve }, { id: fay@pve },"))
                .fixedBy(
                        steps -> assertThat(Queries.ends(steps))
                                .contains(
                                        "eve@pve, fay@pve lose Datastore.AllocateSpace, Datastore.Audit on /storage; Datastore.AllocateSpace, Datastore.Audit on /storage/local; Datastore.AllocateSpace, Datastore.Audit on /storage/local-zfs"));
    }

    /** Proxmox VE reads each byte of a UTF-8 name as one character, and pveum expects the name in that form. */
    @Test
    void commandsEncodeUserNameAsProxmoxDoes() {
        String cfg = "user:%1$s@pve:1:0::::::\ntoken:%1$s@pve!run:0:1::\n";
        bench(new TokenExpiry(), with(cfg.formatted("j\u00f8rn")).source())
                .fails("j\u00f8rn@pve!run")
                .advising("LC_ALL=C.UTF-8 pveum user token modify 'j\u00f8rn@pve' 'run' --expire");
        bench(
                        new TokenOwnership(),
                        with(cfg.formatted("j\u00c3\u00b8rn").replace(":1::", ":1:for pveum only:"))
                                .source())
                .advising(
                        "LC_ALL=C.UTF-8 pveum user token modify 'j\u00c3\u00b8rn@pve' 'run' --comment 'for pveum only owner=NAME");
        bench(new TokenExpiry(), with(cfg.formatted("j\u00c3\u00b8rn")).source())
                .fails("j\u00f8rn@pve!run")
                .advising("LC_ALL=C.UTF-8 pveum user token modify 'j\u00c3\u00b8rn@pve' 'run' --expire");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a&b@pve", "-x@pve", "a$(id)@pve", "a'b@pve", "a\u001b[2J@pve", "a\\b@pve", "\u00fc@pve"})
    void nameWithUnsafeCharactersIsRefused(String user) {
        bench(
                        new TokenExpiry(),
                        with("user:%1$s:1:0::::::\ntoken:%1$s!run:0:1::\n".formatted(user))
                                .source())
                .refusesToFix("the name or comment contains characters that are unsafe in a command");
        bench(
                        new OrphanedAcls(),
                        with("acl:1:/vms:%s:PVEVMUser:\n".formatted(user)).source())
                .refusesToFix("the name or comment contains characters that are unsafe in a command");
    }

    @Test
    void undoRestoresNonAsciiComment() {
        String cfg = "user:ci@pve:1:0::::::\ntoken:ci@pve!run:1577836800:0:%C3%BCber%3A alles:\n";
        Change.Run run = runs(bench(new ExpiredTokens(), with(cfg).source())).get(0);
        assertThat(run.undo()).contains("LC_ALL=C.UTF-8 pveum user token add 'ci@pve' 'run' --privsep 0");
        assertThat(run.undo()).contains("--comment 'über: alles'");
    }

    @Test
    void planWarnsAboutLinesThatProxmoxWillDrop() {
        bench(new TokenExpiry(), with("token:root@pam!run:0:1::\n# a comment\n").source())
                .fixedBy(
                        steps -> assertThat(steps.notes())
                                .contains(
                                        "Proxmox VE will rewrite user.cfg and drop 1 item that it cannot parse: see access.dropped-lines and access.unknown-privileges"));
    }

    @Test
    void fixIsRefusedWhileMembersDiffer() {
        String cfg = "token:root@pam!run:0:1::\n";
        bench(
                        new TokenExpiry(),
                        with(cfg).member(1, 2).source(),
                        with(cfg + "user:new@pve:1:0::::::\n").member(2, 2).source())
                .refusesToFix("the access files differ between cluster members");
    }

    @Test
    void realmIsNotSwitchedToTlsAutomatically() {
        bench(
                        new RealmEncryption(),
                        with("").realms("ldap: corp\n\tserver1 ldap.example.org\n")
                                .source())
                .refusesToFix("all users of the realm would be locked out");
    }

    // ------------------------------------------------------------------ token policy

    private static final String NEVER_EXPIRES = "user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\n";

    private static String notes(CheckBench bench) {
        List<String> notes = new ArrayList<>();
        bench.fixedBy(steps -> notes.addAll(steps.notes()));
        return String.join("\n", notes);
    }

    @Test
    void planWarnsIfTokenPolicyPreventsUndo() {
        assertThat(notes(bench(new TokenExpiry(), with(NEVER_EXPIRES).source())))
                .doesNotContain("token-policy");
        assertThat(notes(bench(
                        new TokenExpiry(),
                        with(NEVER_EXPIRES)
                                .tokenPolicy("disallow-expiry-extension=1")
                                .source())))
                .contains("will refuse the undo or rollback for ci@pve!run", "(disallow-expiry-extension)");
        assertThat(notes(bench(
                        new TokenExpiry(),
                        with(NEVER_EXPIRES).tokenPolicy("max-lifetime=soon").source())))
                .contains("could not be read");
        String separation = "require-privilege-separation=1";
        assertThat(notes(bench(
                        new ExpiredTokens(),
                        with(EXPIRED).tokenPolicy(separation).source())))
                .doesNotContain("token-policy");
        assertThat(notes(bench(
                        new ExpiredTokens(),
                        with(EXPIRED.replace("800:1:", "800:0:"))
                                .tokenPolicy(separation)
                                .source())))
                .contains("will refuse the undo or rollback for ci@pve!run");
    }

    @Test
    void expiryStaysWithinTokenPolicy() {
        Change.Run run = runs(bench(
                        new TokenExpiry(),
                        with(NEVER_EXPIRES).tokenPolicy("max-lifetime=2592000").source()))
                .getFirst();
        assertThat(run.command()).contains("--expire " + in(29));
        bench(
                        new TokenExpiry(),
                        with(NEVER_EXPIRES).tokenPolicy("max-lifetime=3600").source())
                .refusesToFix("would stop working within hours");
    }

    @Test
    void rollbackKeepsEntriesOfTokenThatStaysSeparated() {
        Principal token = Principal.token("ci@pve!run");
        Change.Run run = PveumFix.keptWhileSeparated(
                PveumFix.addEntry(new UserConfig.Grant("/vms/100", token, "PVEVMUser", true, 0), Optional.empty()),
                token);
        assertThat(calls(run.undo(), NEVER_EXPIRES)).isEmpty();
        assertThat(calls(run.undo(), NEVER_EXPIRES.replace("run:0:1", "run:0:0")))
                .contains("[acl] [delete] [/vms/100]");
    }

    @Test
    void planNamesTokensThatWillExpire() {
        bench(new TokenExpiry(), with(NEVER_EXPIRES).source())
                .fixedBy(steps -> assertThat(Queries.ends(steps))
                        .singleElement()
                        .asString()
                        .endsWith("unless they are rotated first: ci@pve!run"));
    }
}
