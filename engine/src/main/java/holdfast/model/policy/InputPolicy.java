package holdfast.model.policy;

/** What the firewall does with incoming packets that match no rule ({@code policy_in} in cluster.fw). */
public enum InputPolicy {
    ACCEPT,
    REJECT,
    DROP
}
