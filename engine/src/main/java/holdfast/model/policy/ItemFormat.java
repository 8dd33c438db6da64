package holdfast.model.policy;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Recipient;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.Optional;

/** The format of a string or a list item in a policy. */
public enum ItemFormat {
    USER("a Linux user name such as ops", "Linux user names", "^[a-z_][a-z0-9_-]{0,31}$"),
    ADMIN_USER(
            "a Linux user name other than root, such as ops, or an empty string",
            "Linux user names other than root",
            "^(?!root$)([a-z_][a-z0-9_-]{0,31})?$"),
    PUBLIC_KEY("an SSH public key, such as the line in ~/.ssh/id_ed25519.pub", "SSH public keys", PublicKeyLine.SYNTAX),
    SERVER("a host name or address", "host names or addresses", "^[A-Za-z0-9_:][A-Za-z0-9_.:-]*$"),
    ADDRESS("an IP address", "IP addresses", "^[0-9A-Fa-f.:]+$"),
    FINGERPRINT(
            "an SSH key fingerprint such as SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU, or the word host.admins",
            "SSH key fingerprints as printed by ssh-keygen -l, or the word host.admins",
            "^(SHA256:[A-Za-z0-9+/]{43}|host[.]admins)$"),
    GUEST(
            "a guest ID such as 100, or a pool such as pool:lab",
            "guest IDs such as 100, or pools such as pool:lab",
            "^([1-9][0-9]{2,8}|pool:[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2})$"),
    BACKUP_KEY(
            "a backup key fingerprint such as 4a:5b:6c:7d:8e:9f:a0:b1",
            "backup key fingerprints as printed by proxmox-backup-client key show",
            "^[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){7,31}$"),
    PORT("a port such as 443", "ports such as 443", "^[0-9]{1,5}$"),
    PORT_RANGE(
            "a port such as 443, or a range such as '6000:6010'",
            "ports and ranges such as 443, '6000:6010'",
            "^[1-9][0-9]{0,4}(:[1-9][0-9]{0,4})?$"),
    PROTOCOL(
            "tcp, udp, sctp, icmp, ipv6-icmp, gre, esp, ah, ospf, vrrp, or a protocol number",
            "IP protocols",
            "^(tcp|udp|sctp|icmp|ipv6-icmp|gre|esp|ah|ospf|vrrp|[1-9][0-9]?|1[0-9][0-9]|2[0-4][0-9]|25[0-4])$"),
    NETWORK("a network such as 10.0.0.0/24", "networks such as 10.0.0.0/24", "^[0-9A-Fa-f.:]+(/[0-9]{1,3})?$"),
    SUBJECT(
            "a user, group or token such as alice@pve, @ops or ci@pve!deploy",
            "users, groups and tokens such as alice@pve, @ops, ci@pve!deploy",
            "^(@[A-Za-z0-9._-]+|[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+(![A-Za-z][A-Za-z0-9._-]+)?)$"),
    USER_ID("a user such as alice@pve", "users such as alice@pve", "^[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+$"),
    TOKEN_ID(
            "a token such as ci@pve!deploy",
            "tokens such as ci@pve!deploy",
            "^[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+![A-Za-z][A-Za-z0-9._-]+$"),
    FRAMEWORK("a framework such as cis", "frameworks such as cis", "^[a-z][a-z0-9-]{0,39}$"),
    REALM("a realm such as pam", "realms such as pam", "^[A-Za-z][A-Za-z0-9._-]+$"),
    NAME(
            "a name (letters, digits, '.', '_' and '-')",
            "names (letters, digits, '.', '_' and '-')",
            "^[A-Za-z0-9._-]+$"),
    POOL(
            "a pool such as prod or prod/web",
            "pools such as prod or prod/web",
            "^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}$"),
    PATH("an ACL path such as /vms/100", "ACL paths such as /vms/100", "^/[A-Za-z0-9._/-]*$"),
    CLUSTER(
            "a cluster name, or the key or the SHA-256 of its CA",
            "cluster names, or the keys or the SHA-256 of their CAs",
            "^[A-Za-z0-9][A-Za-z0-9:._-]{0,94}$"),
    BACKUP_TARGET(
            "a directory such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve, or an empty string",
            "directories",
            "^(|([A-Za-z0-9_][A-Za-z0-9_.-]*@?[A-Za-z0-9_.-]*:)?(/[A-Za-z0-9_.@+-]+)+)$"),
    RECIPIENT(
            "an age public key (age1…) or a GPG key fingerprint",
            "age public keys (age1…) or GPG key fingerprints",
            "^(age1[a-z0-9]{20,200}|[0-9A-F]{40})$"),
    SUDO_COMMAND(
            "a command with its full path, such as /usr/sbin/smartctl -a /dev/*",
            "commands with their full paths",
            "^(/|\\^|sudoedit )[^\\x00-\\x1f]{1,500}$"),
    CHANNEL("enterprise, no-subscription, or an empty string", "channels", "^(|enterprise|no-subscription)$"),
    COLLECTOR(
            "a host and port such as logs.example.com:6514, or an empty string",
            "hosts and ports",
            "^(|([A-Za-z0-9][A-Za-z0-9.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}\\]):[1-9][0-9]{0,4})$"),
    COMMAND("a command on one line, or an empty string", "commands", "^[^\\x00-\\x1f]{0,1000}$"),
    LINE("a single line of text", "single lines of text", "^[^\\n\\r]{1,500}$"),
    OPTIONAL_DAY("a date such as 2026-12-31, or an empty string", "dates", "^(|[0-9]{4}-[0-9]{2}-[0-9]{2})$"),
    DAY("a date such as 2026-12-31", "dates such as 2026-12-31", "^[0-9]{4}-[0-9]{2}-[0-9]{2}$");

    final String singular;
    final String plural;
    final String pattern;

    ItemFormat(String singular, String plural, String pattern) {
        this.singular = singular;
        this.plural = plural;
        this.pattern = pattern;
    }

    /** Returns why {@code text} is not a valid item; empty if it is valid. */
    Optional<String> validationError(String text) {
        boolean valid = switch (this) {
            case USER -> Names.isLinuxUser(text);
            case ADMIN_USER -> text.isEmpty() || (Names.isLinuxUser(text) && !text.equals("root"));
            case PUBLIC_KEY -> PublicKeyLine.parse(text).isPresent();
            case SERVER -> Names.isHost(text);
            case ADDRESS -> Cidr.address(text).isPresent();
            case PORT -> text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65_535;
            case PORT_RANGE ->
                text.matches(pattern)
                        && PrivateService.last(text) <= 65_535
                        && (!text.contains(":") || PrivateService.first(text) < PrivateService.last(text));
            case NETWORK -> Cidr.parse(text).isPresent();
            case SUBJECT -> Principal.parse(text).isPresent();
            case USER_ID -> Principal.isUser(text);
            case TOKEN_ID -> Principal.isToken(text);
            case REALM -> Principal.isRealm(text);
            case PATH -> UserConfig.path(text).filter(text::equals).isPresent();
            case DAY -> isDay(text);
            case OPTIONAL_DAY -> text.isEmpty() || isDay(text);
            case LINE -> !text.isBlank() && text.length() <= 500 && text.equals(Clean.line(text));
            case BACKUP_TARGET -> text.isEmpty() || BackupTarget.parse(text).isPresent();
            case RECIPIENT -> Recipient.parse(text).isPresent();
            case NAME,
                    PROTOCOL,
                    CHANNEL,
                    COLLECTOR,
                    COMMAND,
                    FRAMEWORK,
                    POOL,
                    CLUSTER,
                    FINGERPRINT,
                    GUEST,
                    BACKUP_KEY,
                    SUDO_COMMAND -> text.matches(pattern);
        };
        if (valid) {
            return Optional.empty();
        }
        if (this == RECIPIENT && text.startsWith("AGE-SECRET-KEY")) {
            return Optional.of(
                    "this is a private key, which decrypts all backups and must not be in a policy; get the public key with age-keygen -y");
        }
        if (this == RECIPIENT && Recipient.isPostQuantum(text)) {
            return Optional.of(Recipient.POST_QUANTUM + "; create a classic key: " + Recipient.CREATE_AGE_KEY);
        }
        if (this == PUBLIC_KEY) {
            // Do not repeat the value, which could be a private key.
            return Optional.of("this item is not " + singular
                    + (text.matches("(?s).*(\\s(ssh|ecdsa|sk)-|-cert-v01@).*")
                            ? "; for command=, environment= or a certificate, create the account yourself, then list it in host.root_users, and the fingerprint of the key or its CA in sshd.authorized_keys"
                            : ""));
        }
        Optional<Cidr> network = this == NETWORK ? Cidr.enclosing(text) : Optional.empty();
        return Optional.of(network.map(enclosing -> text + " has host bits set: use " + enclosing
                        + " for that entire network, or correct the prefix length")
                .orElseGet(() -> "\"" + text + "\" is not " + singular));
    }

    private static boolean isDay(String text) {
        try {
            return text.length() == 10 && LocalDate.parse(text).getYear() > 0;
        } catch (DateTimeException e) {
            return false;
        }
    }
}
