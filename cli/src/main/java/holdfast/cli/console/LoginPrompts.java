package holdfast.cli.console;

import holdfast.remote.node.Secret;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The login prompts that {@code init} shares with the commands that it runs.
 *
 * @param secrets the passwords and passphrases that were entered, by what they unlock
 */
public record LoginPrompts(Map<String, Secret> secrets) {

    public LoginPrompts() {
        this(new ConcurrentHashMap<>());
    }
}
