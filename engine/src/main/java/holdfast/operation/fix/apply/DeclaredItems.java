package holdfast.operation.fix.apply;

import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.remedy.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changed items of one node the declared packages, units and accounts explain.
 *
 * @param effects also for the dependencies of the packages, and for the units that are enabled with a declared one
 */
record DeclaredItems(List<Effect> effects, String node, Map<String, String> before, Map<String, String> after) {

    /** A link to anything that is not watched itself has further lines. */
    private static final Pattern LINK = Pattern.compile("link to (\\S+)\n");

    private static final Pattern NEW_ACCOUNT =
            Pattern.compile("uid [1-9]\\d*\ngid [1-9]\\d*\nhome /home/\\S+\nshell /bin/bash\npassword locked\n");

    boolean explains(String item) {
        String path = ConfigItem.of(item).path();
        Optional<String> owner = installedOrRemovedOwner(item, path);
        return effects.stream().anyMatch(effect -> switch (effect.kind()) {
            case PACKAGE -> owner.equals(Optional.of(effect.name()));
            case UNIT ->
                path.matches("/(etc|run)/systemd/system/.*")
                        && Stream.of(before, after)
                                .allMatch(items -> isAbsentOrLink(items.get(item), path, effect.name()));
            case ACCOUNT ->
                item.equals(account(effect))
                        ? isCreatedOrRemoved(item, effect)
                        : isKeyFile(path, effect) && effect.isReversed() && !after.containsKey(item);
            case ACCOUNT_EXPIRY ->
                item.equals(account(effect))
                        && Stream.concat(only(before, after, item), only(after, before, item))
                                .allMatch(line -> line.startsWith("expires "));
            case ACCOUNT_KEYS -> isKeyFile(path, effect) && hasOnlyKeysOf(effect, item);
            default -> false;
        });
    }

    private Optional<String> installedOrRemovedOwner(String item, String path) {
        ConfigOrigins old = ConfigOrigins.of(before, node);
        ConfigOrigins now = ConfigOrigins.of(after, node);
        return after.containsKey(item)
                ? now.packageOf(path).filter(name -> !old.versions().containsKey(name))
                : Optional.ofNullable(old.files().get(path))
                        .map(ConfigOrigins.Origin::owner)
                        .filter(name -> !now.versions().containsKey(name));
    }

    private static boolean isAbsentOrLink(@Nullable String text, String path, String unit) {
        if (text == null) {
            return true;
        }
        Matcher link = LINK.matcher(text);
        if (!link.matches()) {
            return false;
        }
        String target = link.group(1);
        return target.endsWith("/" + unit)
                || (path.endsWith("/" + unit)
                        && (target.equals("/dev/null") || target.endsWith("/" + unit.replaceFirst("@.*\\.", "@."))));
    }

    private boolean isCreatedOrRemoved(String item, Effect effect) {
        return effect.isReversed()
                ? !after.containsKey(item)
                : !before.containsKey(item)
                        && NEW_ACCOUNT.matcher(after.getOrDefault(item, "")).matches();
    }

    /** The keys are digests here. The step has added or removed all of its own, so a further one changes the count. */
    private boolean hasOnlyKeysOf(Effect effect, String item) {
        long added = only(after, before, item).count();
        long removed = only(before, after, item).count();
        return added + removed == effect.values().size() - 1 && (effect.isReversed() ? added : removed) == 0;
    }

    private String account(Effect effect) {
        return node + ":" + ConfigSnapshot.ACCOUNT + effect.name();
    }

    private boolean isKeyFile(String path, Effect effect) {
        return Stream.of(before, after)
                .flatMap(items -> items.getOrDefault(account(effect), "").lines())
                .anyMatch(line -> (line + "/.ssh/authorized_keys").equals("home " + path));
    }

    private static Stream<String> only(Map<String, String> in, Map<String, String> notIn, String item) {
        Set<String> others = notIn.getOrDefault(item, "").lines().collect(Collectors.toSet());
        return in.getOrDefault(item, "").lines().filter(line -> !others.contains(line));
    }
}
