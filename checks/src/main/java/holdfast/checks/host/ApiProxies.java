package holdfast.checks.host;

import java.util.function.Function;
import java.util.Set;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Remedy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.Policy;
import holdfast.base.text.Plural;
import java.util.Optional;
import java.util.Map;
import java.util.List;
import java.util.LinkedHashSet;
import java.util.LinkedHashMap;
import holdfast.base.text.Cidr;
import holdfast.remote.remedy.Change;

/**
 * Finds the reverse proxies before the API. fail2ban blocks the address that connects, so it can only ban all clients
 * of a proxy or none.
 *
 * <p>The query prints {@code proxy ADDRESS} for one that pveproxy's settings name, {@code header} if pveproxy logs the
 * address from a proxy's header, and {@code client ADDRESS COUNT} for each logged address with its number of users.
 */
record ApiProxies(Remedy.Steps fix, List<Cidr> listed, List<Cidr> exempt) implements Function<List<String>, Remedy> {

    private static final String QUERY = ScriptFile.beside(ApiProxies.class, "api-clients.sh");


    /**
     * Returns the fix with a query that refuses it until the policy lists each proxy.
     *
     * @param listed the exemptions in the policy
     * @param exempt all networks that are never banned
     */
    static Remedy guarding(Remedy.Steps fix, List<Cidr> listed, List<Cidr> exempt) {
        return fix.given(Change.Precondition.keeps(
                QUERY, "a reverse proxy could be banned", new ApiProxies(fix, listed, exempt)));
    }

    @Override
    public Remedy apply(List<String> lines) {
        Set<Cidr> proxies = new LinkedHashSet<>();
        Map<Cidr, Boolean> hasSeveralUsers = new LinkedHashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            Optional<Cidr> address = words.length > 1 ? Cidr.enclosing(words[1]) : Optional.empty();
            if (address.isPresent() && words.length == 3 && !address.get().isLoopback()) {
                hasSeveralUsers.put(address.get(), !words[2].equals("1"));
            } else {
                address.ifPresent(proxies::add);
            }
        }
        boolean logsRealAddresses = lines.contains("header");
        if (!logsRealAddresses) {
            proxies.addAll(sharedAddresses(hasSeveralUsers));
        }
        boolean hasUnnamedProxy = logsRealAddresses && proxies.isEmpty() && listed.isEmpty();
        List<String> unlisted = proxies.stream()
                .filter(proxy -> !proxy.isWithin(listed))
                .map(Cidr::shortest)
                .toList();
        if (unlisted.isEmpty() && !hasUnnamedProxy) {
            return fix;
        }
        PolicyEntry entry = hasUnnamedProxy
                ? PolicyEntry.add(Policy.Fail2ban.EXEMPT, PolicyEntry.Placeholder.ADDRESS)
                : PolicyEntry.addAll(Policy.Fail2ban.EXEMPT, unlisted);
        return Remedy.refused(
                "the API's clients appear to come through a reverse proxy%s, so fail2ban could only ban all of them or none"
                        .formatted(hasUnnamedProxy ? "" : " at " + Plural.list(unlisted, 10)),
                entry.step("limit failed logins on the proxy itself, and exempt it"));
    }

    /** Returns the addresses whose ban would lock out several users, or the only client. */
    private List<Cidr> sharedAddresses(Map<Cidr, Boolean> hasSeveralUsers) {
        List<Cidr> bannable = hasSeveralUsers.keySet().stream()
                .filter(address -> !address.isWithin(exempt))
                .toList();
        return hasSeveralUsers.size() == 1
                ? bannable
                : bannable.stream().filter(address -> hasSeveralUsers.getOrDefault(address, false)).toList();
    }
}
