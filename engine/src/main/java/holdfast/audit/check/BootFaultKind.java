package holdfast.audit.check;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The faults of the check {@code host.boots}, with what each means for a maintenance. The key of a fault is the name in
 * lower case and with hyphens. Waivers store it, so a name is permanent.
 */
public enum BootFaultKind {
    BOOT_FILE_EMPTY(Impact.REBOOT),
    BOOT_FILE_MISSING(Impact.REBOOT),
    NO_KERNEL(Impact.REBOOT),
    BOOT_PARTITION_STALE(Impact.REBOOT),
    BOOT_PARTITION_MISSING(Impact.REBOOT),
    GRUB_LACKS_KERNEL(Impact.REBOOT),
    GRUB_RECOVERY_MODE(Impact.REBOOT),
    GRUB_WITHOUT_INITRD(Impact.REBOOT),
    GRUB_IGNORES_PIN(Impact.REBOOT),
    GRUB_OTHER_ENTRY(Impact.REBOOT),
    GRUB_DEBIAN_KERNEL(Impact.REBOOT),
    GRUB_OTHER_KERNEL(Impact.REBOOT),
    NAME_NOT_ROUTABLE(Impact.REBOOT),
    NAME_NOT_LOCAL(Impact.REBOOT),
    NAME_NOT_IN_HOSTS(Impact.REBOOT),
    HOSTNAME_DIFFERS(Impact.REBOOT),
    DEVICE_MISSING(Impact.REBOOT),
    NOT_MOUNTED(Impact.REBOOT),
    NETWORK_PENDING(Impact.REBOOT),
    INTERFACE_WITHOUT_PORTS(Impact.REBOOT),
    INTERFACE_MISSING(Impact.REBOOT),
    ADDRESS_NOT_CONFIGURED(Impact.REBOOT),
    COROSYNC_ADDRESS_NOT_CONFIGURED(Impact.REBOOT),
    SERVICE_MASKED(Impact.REBOOT),
    SERVICE_DISABLED(Impact.REBOOT),
    SERVICE_NOT_STARTED(Impact.REBOOT),
    UNIT_ORDERING_CYCLE(Impact.REBOOT),
    UNIT_CANNOT_START(Impact.RESTART),
    SERVICE_FAILED(Impact.REBOOT),
    BOOT_LOADER_NOT_UPDATED(Impact.WARNING),
    SSHD_NOT_TO_BE_RUN(Impact.RESTART),
    SSHD_CONFIG_INVALID(Impact.RESTART),
    SSHD_ADDRESS_MISSING(Impact.RESTART),
    SSHD_REFUSES_LOGIN(Impact.RESTART),
    PVEPROXY_CONFIG_INVALID(Impact.RESTART),
    COROSYNC_FILE_MISSING(Impact.REBOOT);

    /** When a fault takes effect. */
    public enum Impact {
        /** The node still boots, so a maintenance only warns. */
        WARNING,
        /** At the next boot, so it prevents a reboot. */
        REBOOT,
        /** Also when a service is restarted, so it prevents an upgrade too. */
        RESTART
    }

    private final Impact impact;

    BootFaultKind(Impact impact) {
        this.impact = impact;
    }

    public static Optional<BootFaultKind> of(String key) {
        return Stream.of(values()).filter(kind -> kind.key().equals(key)).findFirst();
    }

    /** Whether the node boots in spite of this fault. */
    public static boolean isWarning(FaultEntry fault) {
        return of(fault.key()).filter(kind -> kind.impact == Impact.WARNING).isPresent();
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Impact impact() {
        return impact;
    }

    /** Identifies a fault of this kind by the names that it is about. */
    public FaultId id(Object... parts) {
        return FaultId.of(key(), parts);
    }
}
