package holdfast.remote.node.ssh.config;

/** How to treat a host key that is not in any known_hosts file. A changed key is rejected in every mode. */
public enum HostKeys {
    /** Reject unknown hosts. */
    STRICT,
    /** Add the key of a previously unknown host to known_hosts, as {@code ssh} does. */
    ACCEPT_NEW
}
