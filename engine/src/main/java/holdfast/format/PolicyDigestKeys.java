package holdfast.format;

import java.util.Set;

/**
 * Keeps the digest of an unchanged policy the same in every release, because histories and saved plans store it. The
 * digest has any key that was added after the first release only if its value is not the default.
 */
public final class PolicyDigestKeys {

    /** The keys of the first release. Add none here. */
    private static final Set<String> FIRST_KEYS = Set.of("""
            profile sshd.root_login sshd.root_login_from_peers sshd.password_authentication sshd.max_auth_tries
            sshd.break_glass sshd.authorized_keys time.servers time.max_offset_ms time.max_skew_ms pveproxy.port
            pveproxy.addresses firewall.enabled firewall.input_policy firewall.admin_networks firewall.public_ports
            certificates.warn_days certificates.fail_days certificates.require_trusted certificates.names
            certificates.ca_file host.root_users host.accepted_sudo_commands logging.max_failed_logins
            cluster.require_quorum cluster.min_margin cluster.min_links access.administrators access.token_max_days
            access.token_warn_days access.token_rotation_days access.second_factor access.without_second_factor
            access.enforced_realms access.min_recovery_keys access.root_days access.unused_days access.tenants
            access.lists backup.to backup.keep backup.recipients backup.max_hours backup.guests_days
            backup.guests_without backup.offsite backup.kept_keys waivers""".split("\\s+"));

    private PolicyDigestKeys() {}

    /** Whether the digest has this key even with its default value. */
    public static boolean isAlwaysDigested(String key) {
        return FIRST_KEYS.contains(key);
    }
}
