package holdfast.operation.fix.guard;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule.Layer;
import holdfast.model.accounts.NodeKeys.KeyLine;
import holdfast.model.accounts.RecentClient;
import holdfast.model.policy.Admin;
import holdfast.model.service.SshdAdmission;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.access.Reversal;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.operator.AdminLogins;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Predicts the administrators' logins to one node after one target of a plan. */
record LoginForecast(TargetPlan target, Assignment node, AdminLogins before) {

    /** The keyword with which sshd refuses a login that a layer does not allow. */
    private static final Map<Layer, String> KEYWORDS = Map.of(
            Layer.ROOT_LOGIN, "permitrootlogin",
            Layer.PASSWORDS, "passwordauthentication",
            Layer.KEYS, "authorizedkeysfile");

    AdminLogins after() {
        List<SshdAdmission> logins = new ArrayList<>();
        for (SshdAdmission login : before.all()) {
            if (!isRemoved(login.path())) {
                logins.add(withSettings(login));
            }
        }
        for (AccessPath key : addedKeys()) {
            for (Cidr source : before.sources()) {
                logins.add(withSettings(new SshdAdmission(key, source, obstaclesOfKeys(key.user(), source))));
            }
        }
        return before.with(logins.stream().distinct().toList());
    }

    /** Returns the logins that work before the target and not after it, including those with a node's key. */
    List<SshdAdmission> ended() {
        List<SshdAdmission> after = after().all();
        return before.all().stream()
                .filter(login -> login.works() && !after.contains(login))
                .toList();
    }

    /** Whether the fix of this check is a reason for the end of a login. */
    boolean isEndedBy(PlannedCheck check, SshdAdmission login) {
        boolean editsKeys = check.changes().stream()
                .flatMap(Change::paths)
                .anyMatch(path -> target.files().stream()
                        .anyMatch(file -> file.named().equals(path) && removes(file, login.path())));
        return editsKeys
                || !AccessEffect.in(check.changes().stream())
                        .closing(client(login))
                        .isEmpty();
    }

    /** Returns what the target declares about sshd's settings and the firewall on a node. */
    static AccessEffect effect(TargetPlan target, Assignment node) {
        return target.access().nodes().stream()
                .filter(compared -> compared.node().equals(node.target().name()))
                .map(AccessComparison::change)
                .reduce(AccessEffect.NONE, AccessEffect::with);
    }

    /** It counts as local, so that the firewall has no effect on it. */
    private static RecentClient client(SshdAdmission login) {
        return new RecentClient(login.path(), login.source(), Optional.empty(), /* isLocal= */ true);
    }

    private SshdAdmission withSettings(SshdAdmission login) {
        AccessEffect effect = effect(target, node);
        Set<String> obstacles = new HashSet<>(login.obstacles());
        KEYWORDS.forEach((layer, keyword) -> {
            if (effect.opening(client(login)).contains(layer)) {
                obstacles.remove(keyword);
            }
            if (effect.closing(client(login)).contains(layer)) {
                obstacles.add(keyword);
            }
        });
        return new SshdAdmission(login.path(), login.source(), Set.copyOf(obstacles));
    }

    /** A new key has the same obstacles as the account's other keys. Nothing is known about a new account until it exists. */
    private Set<String> obstaclesOfKeys(String user, Cidr source) {
        return before.all().stream()
                .filter(login -> login.path().user().equals(user) && !login.byPassword())
                .filter(login -> login.source().equals(source))
                .map(SshdAdmission::obstacles)
                .min((one, other) -> Integer.compare(one.size(), other.size()))
                .orElse(Set.of());
    }

    private boolean isRemoved(AccessPath login) {
        Optional<AccountChanges> undone = target.access().reversal().map(Reversal::change);
        boolean isUndone = undone.filter(change -> change.gaveRootAccess(login.user())
                        || change.addedKeys(login.user()).contains(login.method()))
                .isPresent();
        return isUndone || target.files().stream().anyMatch(file -> removes(file, login));
    }

    private boolean removes(PlannedFile file, AccessPath login) {
        return accountsOf(file).contains(login.user())
                && fingerprints(file.before()).contains(login.method())
                && !fingerprints(file.after()).contains(login.method());
    }

    private List<AccessPath> addedKeys() {
        List<AccessPath> added = new ArrayList<>();
        if (target.checks().stream().anyMatch(planned -> planned.check().id().equals(AdminHandover.CHECK))) {
            for (Admin admin : node.policy().adminAccounts()) {
                if (!node.policy().heldAccounts().contains(admin.name())) {
                    admin.fingerprints().forEach(key -> added.add(AccessPath.login(admin.name(), key)));
                }
            }
        }
        for (Effect effect : target.effects()) {
            if (effect.applies(Effect.Kind.ACCOUNT_KEYS)) {
                effect.values().stream().skip(1).forEach(key -> added.add(AccessPath.login(effect.name(), key)));
            }
        }
        for (PlannedFile file : target.files()) {
            List<String> keys = new ArrayList<>(fingerprints(file.after()));
            keys.removeAll(fingerprints(file.before()));
            accountsOf(file).forEach(user -> keys.forEach(key -> added.add(AccessPath.login(user, key))));
        }
        return added;
    }

    private Set<String> accountsOf(PlannedFile file) {
        Set<String> accounts = new HashSet<>();
        for (KeyLine line : before.keys().authorized().toList()) {
            if (line.path().equals(file.path())) {
                accounts.addAll(line.accounts());
            }
        }
        return accounts;
    }

    private static List<String> fingerprints(Optional<String> text) {
        return PublicKeyLine.in(text.orElse("")).stream()
                .map(PublicKeyLine::fingerprint)
                .toList();
    }
}
