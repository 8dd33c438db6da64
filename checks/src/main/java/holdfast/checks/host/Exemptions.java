package holdfast.checks.host;

import holdfast.base.text.Cidr;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The entries of holdfast's jail file that neither the policy nor the cluster needs.
 *
 * @param controller the address of a controller, which stays exempt
 */
record Exemptions(Optional<Cidr> controller, List<Cidr> outdated) {
    static final String LINE = "holdfast_exempt *=.*";

    /**
     * Sorts the entries of the present file.
     *
     * @param client the address that this run connects from
     */
    static Exemptions of(String text, List<Cidr> required, Optional<Cidr> client, Policy policy) {
        List<Cidr> listed = text.lines()
                .filter(line -> line.matches(LINE))
                .flatMap(line -> Stream.of(line.split("[\\s=]+")))
                .flatMap(word -> Cidr.parse(word).stream())
                .filter(network -> !network.isLoopback())
                .toList();
        Optional<Cidr> outsider = client.filter(address -> !address.isWithin(required));
        // A fix lists its controller last. Where all controllers use admin networks, that entry is a former network.
        Optional<Cidr> former = listed.reversed().stream()
                .findFirst()
                .filter(last -> last.equals(Cidr.of(last.address())) && !last.isWithin(required))
                .filter(last -> outsider.isPresent()
                        || policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()
                        || last.isWithin(policy.loginExceptions().sources()));
        Optional<Cidr> controller = outsider.filter(
                        address -> address.isWithin(listed) || (listed.isEmpty() && text.contains(address.text())))
                .or(() -> former);
        return new Exemptions(
                controller,
                listed.stream()
                        .filter(network -> !network.isWithin(required) && !controller.equals(Optional.of(network)))
                        .toList());
    }
}
