package holdfast.checks.host;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.PackageVersion;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.host.Startup.Loader;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Determines whether the intended kernel will boot.
 *
 * @param obstacles what prevents it
 * @param unread what could not be read
 * @param summary a description of what boots, if nothing is wrong
 */
record KernelBoot(List<BootFault> obstacles, List<String> unread, String summary) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_REASON_LENGTH = 200;

    private static final String IMAGE = "vmlinuz-";
    private static final String INITRD = "initrd.img-";

    /** The prefix with which {@code startup.pl} reports a boot partition's default entry among its files. */
    private static final String DEFAULT = "default ";

    private static final Change.Run REFRESH = new Change.Run(
            "proxmox-boot-tool refresh",
            "copy the kernels to every boot partition",
            "",
            List.of(),
            Duration.ofMinutes(3));

    private static final Change.Run UPDATE_GRUB = new Change.Run(
            "update-grub", "regenerate the GRUB menu", "", List.of("/boot/grub/grub.cfg"), Duration.ofMinutes(2));

    /** A hook of update-grub also copies the kernels. Restoring the old menu would break the pin at the next refresh. */
    private static final Change.Run UPDATE_PIN =
            new Change.Run("update-grub", "regenerate the GRUB menu", "", List.of(), Duration.ofMinutes(5));

    /** The pinned kernel, otherwise the one that is chosen in GRUB, otherwise the newest. */
    static Optional<String> next(Startup startup) {
        Stream<GrubMenu> menus = switch (startup.loader()) {
            case Loader.Grub(var menu) -> Stream.of(menu);
            case Loader.Partitions all ->
                all.menus().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(Map.Entry::getValue);
            case Loader.Other other -> Stream.empty();
        };
        return startup.pinned()
                .or(() -> menus.flatMap(menu -> menu.chosenKernel().stream()).findFirst())
                .or(() -> newest(startup))
                .or(() -> otherKernel(startup));
    }

    /** Proxmox VE also runs on Debian's kernel or a self-built one, but proxmox-boot-tool does not copy those. */
    private static Optional<String> otherKernel(Startup startup) {
        return switch (startup.loader()) {
            case Loader.Partitions all -> Optional.empty();
            case Loader.Grub(var menu)
            when menu.unrecognized().isEmpty()
                    && startup.kernels().containsKey(IMAGE + menu.defaultEntry().kernel()) ->
                Optional.of(menu.defaultEntry().kernel());
            default -> installed(startup).max(PackageVersion.ORDER);
        };
    }

    private static Stream<String> installed(Startup startup) {
        return startup.kernels().keySet().stream()
                .filter(file -> file.startsWith(IMAGE))
                .map(file -> file.substring(IMAGE.length()));
    }

    static KernelBoot of(Startup startup) {
        // Each boot partition has its own menu, which is evaluated later.
        Optional<String> wanted = startup.loader() instanceof Loader.Partitions
                ? startup.pinned().or(() -> newest(startup))
                : next(startup);
        if (wanted.isEmpty()) {
            return broken(new BootFault(
                    BootFaultKind.NO_KERNEL.id(),
                    "no%s kernel is installed in /boot".formatted(startup.host().isProxmox() ? " Proxmox VE" : ""),
                    Severity.HIGH,
                    refused(
                            "an administrator must choose which kernel to install",
                            "check that /boot is mounted: findmnt /boot",
                            startup.host().isProxmox()
                                    ? "install a kernel: apt install proxmox-default-kernel"
                                    : "install a kernel: apt install linux-image-amd64")));
        }
        String kernel = wanted.get();
        for (String file : List.of(IMAGE + kernel, INITRD + kernel)) {
            if (startup.kernels().getOrDefault(file, 0L) == 0) {
                boolean isPinned = startup.pinned().isPresent();
                return broken(new BootFault(
                        (startup.kernels().containsKey(file)
                                        ? BootFaultKind.BOOT_FILE_EMPTY
                                        : BootFaultKind.BOOT_FILE_MISSING)
                                .id(file),
                        "%s is selected for the next boot, but /boot/%s is %s"
                                .formatted(
                                        name(kernel),
                                        Clean.line(file, TextSize.NAME),
                                        startup.kernels().containsKey(file) ? "empty" : "missing"),
                        Severity.HIGH,
                        refused(
                                "the kernel installation is incomplete, and the cause must be found first",
                                "check whether /boot is full: df -h /boot",
                                isPinned
                                        ? "if the pinned kernel is no longer needed: proxmox-boot-tool kernel unpin"
                                        : "complete the installation: dpkg --configure -a",
                                "regenerate the initramfs: update-initramfs -c -k " + Shell.word(kernel))));
            }
        }
        return switch (startup.loader()) {
            case Loader.Partitions partitions -> partitions(kernel, startup, partitions);
            case Loader.Grub(var menu) -> grub(kernel, startup, menu);
            case Loader.Other other -> new KernelBoot(List.of(), List.of(), "");
        };
    }

    private static KernelBoot broken(BootFault obstacle) {
        return new KernelBoot(List.of(obstacle), List.of(), "");
    }

    private static String name(String kernel) {
        return "kernel " + Clean.line(kernel, TextSize.NAME);
    }

    /** Proxmox VE copies only its own kernels. On other systems, GRUB boots the newest of all. */
    static Optional<String> newest(Startup startup) {
        return installed(startup)
                .filter(kernel -> !startup.host().isProxmox() || kernel.endsWith("-pve"))
                .max(PackageVersion.ORDER);
    }

    private static KernelBoot partitions(String kernel, Startup startup, Loader.Partitions all) {
        List<String> stale = new ArrayList<>();
        List<FaultId> staleIds = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        Set<String> booted = new TreeSet<>();
        boolean starts = false;
        boolean isGrub = false;
        boolean ignoresPin = false;
        for (Map.Entry<String, Reading<Optional<Map<String, Long>>>> one :
                all.files().entrySet()) {
            switch (one.getValue()) {
                case Reading.Unknown<Optional<Map<String, Long>>>(var why) ->
                    unread.add("boot partition %s cannot be read (%s)"
                            .formatted(one.getKey(), Clean.line(why, STORED_REASON_LENGTH)));
                case Reading.Known<Optional<Map<String, Long>>>(var files) -> {
                    if (files.isEmpty()) {
                        missing.add(one.getKey());
                        continue;
                    }
                    Partition partition = new Partition(all.isUefi(), files.get());
                    isGrub |= partition.isGrub() && all.isUefi();
                    Optional<GrubMenu> menu =
                            Optional.ofNullable(all.menus().get(one.getKey())).filter(any -> partition.isGrub());
                    String wanted = startup.pinned()
                            .or(() -> menu.flatMap(GrubMenu::chosenKernel))
                            .orElse(kernel);
                    Optional<FaultMessage> kernelFault = partition
                            .kernelFault(wanted, startup.kernels())
                            .or(() -> partition.isGrub()
                                    ? otherGrubDefault(wanted, menu, partition, startup)
                                    : partition.otherDefault(
                                            wanted, startup.pinned().isPresent()));
                    ignoresPin |= startup.pinned().isPresent()
                            && menu.filter(grub -> !grub.defaultEntry().kernel().equals(wanted))
                                    .isPresent();
                    booted.add(name(wanted));
                    kernelFault.ifPresent(fault -> {
                        stale.add("boot partition %s %s".formatted(one.getKey(), fault.text()));
                        staleIds.add(FaultId.of(
                                fault.id().key(), one.getKey(), fault.id().value()));
                    });
                    starts |= kernelFault.isEmpty() || partition.startsAnother(kernel);
                }
            }
        }
        Severity severity = starts || !unread.isEmpty() ? Severity.MEDIUM : Severity.HIGH;
        List<BootFault> obstacles = new ArrayList<>();
        if (!stale.isEmpty()) {
            obstacles.add(new BootFault(
                    BootFaultKind.BOOT_PARTITION_STALE.id(staleIds),
                    String.join("; ", stale),
                    severity,
                    // A pin takes its menu ID from /boot/grub/grub.cfg. With ZFS, that ID can have outdated device
                    // names.
                    (ignoresPin ? Remedy.steps(UPDATE_PIN, REFRESH) : Remedy.steps(REFRESH))
                            .settlingWithin(Duration.ofSeconds(20))
                            .noting("undo does not restore the boot partitions")));
        }
        if (!missing.isEmpty() || all.files().isEmpty()) {
            obstacles.add(
                    new BootFault(
                            BootFaultKind.BOOT_PARTITION_MISSING.id(missing),
                            missing.isEmpty()
                                    ? "/etc/kernel/proxmox-boot-uuids lists no boot partition"
                                    : "boot partition %s is missing".formatted(String.join(", ", missing)),
                            severity,
                            refused(
                                    "holdfast cannot determine which partition should become the boot partition",
                                    "set up a boot partition on the replacement disk: proxmox-boot-tool format /dev/PARTITION && udevadm settle && proxmox-boot-tool init /dev/PARTITION"
                                            + (isGrub ? " grub" : ""),
                                    "if that has succeeded, remove the missing partitions from the list: proxmox-boot-tool clean")));
        }
        return new KernelBoot(
                obstacles,
                unread,
                "%s is on %s"
                        .formatted(
                                String.join(" or ", booted),
                                all.files().size() == 1
                                        ? "the boot partition"
                                        : "all %d boot partitions"
                                                .formatted(all.files().size())));
    }

    /** Returns the fault of the entry that GRUB boots from a boot partition, if any. */
    private static Optional<FaultMessage> otherGrubDefault(
            String kernel, Optional<GrubMenu> menu, Partition partition, Startup startup) {
        if (menu.isEmpty()) {
            return Optional.of(new FaultMessage(FaultId.of("no-grub-config"), "has no grub/grub.cfg"));
        }
        if (!menu.get().unrecognized().isEmpty()) {
            return Optional.empty();
        }
        GrubMenu.Entry entry = menu.get().defaultEntry();
        if (isRecovery(entry)) {
            return Optional.of(new FaultMessage(FaultId.of("recovery-mode"), "boots into recovery mode"));
        }
        if (!isSame(entry.kernel(), kernel)) {
            return Optional.of(new FaultMessage(
                    FaultId.of("other-default", kernel, entry.kernel().isEmpty() ? entry.title() : entry.kernel()),
                    "boots %s instead of %s".formatted(name(entry), name(kernel))));
        }
        return entry.hasInitrd()
                ? partition.kernelFault(entry.kernel(), startup.kernels())
                : Optional.of(new FaultMessage(
                        FaultId.of("without-initrd", kernel),
                        "boots %s without its initramfs".formatted(name(kernel))));
    }

    private static boolean isRecovery(GrubMenu.Entry entry) {
        return entry.id().contains("-recovery-");
    }

    private static String name(GrubMenu.Entry entry) {
        return entry.kernel().isEmpty()
                ? "the entry '%s'".formatted(Clean.line(entry.title(), TextSize.NAME))
                : name(entry.kernel());
    }

    /**
     * The contents of one boot partition, in the layout of proxmox-boot-tool.
     *
     * @param files the sizes of its files, by lower-case path
     */
    private record Partition(boolean isUefi, Map<String, Long> files) {

        boolean isGrub() {
            return !isUefi || files.keySet().stream().anyMatch(file -> file.matches("efi/proxmox/grub[a-z0-9]+\\.efi"));
        }

        private String folder(String kernel) {
            return isGrub() ? "" : "efi/proxmox/%s/".formatted(kernel);
        }

        /**
         * Returns what systemd-boot boots instead. Pinning or unpinning a kernel reaches the partition only with the
         * next refresh.
         */
        Optional<FaultMessage> otherDefault(String kernel, boolean isPinned) {
            return files.keySet().stream()
                    .filter(file -> file.startsWith(DEFAULT))
                    .map(file -> file.substring(DEFAULT.length()))
                    .findFirst()
                    .or(() -> Optional.of("proxmox-*"))
                    .filter(entry -> !entry.matches("proxmox-%s(?:\\.conf)?".formatted(Pattern.quote(kernel)))
                            && (isPinned || !entry.matches("proxmox-\\*(?:\\.conf)?")))
                    .map(entry -> new FaultMessage(
                            FaultId.of("other-default", kernel, entry),
                            "boots %s instead of %s".formatted(Clean.line(entry, TextSize.NAME), name(kernel))));
        }

        /**
         * Returns the fault of a kernel on this partition, if any. A copy with a different size is outdated, or was
         * truncated when the partition was full.
         */
        Optional<FaultMessage> kernelFault(String kernel, Map<String, Long> kernels) {
            for (String file : List.of(IMAGE + kernel, INITRD + kernel)) {
                Long size = files.get((folder(kernel) + file).toLowerCase(Locale.ROOT));
                if (size == null) {
                    return Optional.of(
                            new FaultMessage(FaultId.of("kernel-missing", kernel), "does not contain " + name(kernel)));
                }
                if (!size.equals(kernels.get(file))) {
                    return Optional.of(new FaultMessage(
                            FaultId.of("size-differs", file),
                            "has a copy of %s that differs from /boot: %d bytes instead of %d"
                                    .formatted(Clean.line(file, TextSize.NAME), size, kernels.get(file))));
                }
            }
            String entry = "loader/entries/proxmox-%s.conf".formatted(kernel).toLowerCase(Locale.ROOT);
            return folder(kernel).isEmpty() || files.containsKey(entry)
                    ? Optional.empty()
                    : Optional.of(new FaultMessage(
                            FaultId.of("no-menu-entry", kernel), "has no menu entry for " + name(kernel)));
        }

        /** Whether the partition lacks this kernel, and therefore boots an older one. */
        boolean startsAnother(String kernel) {
            String wanted = (IMAGE + kernel).toLowerCase(Locale.ROOT);
            return files.keySet().stream().noneMatch(file -> file.endsWith(wanted))
                    && files.keySet().stream().anyMatch(file -> file.contains(IMAGE));
        }
    }

    /** Two builds of one version, for the old and the new Debian release, may be sorted in either order. */
    private static boolean isSame(String one, String other) {
        return one.replaceFirst("[-~+]bpo\\d+", "").equals(other.replaceFirst("[-~+]bpo\\d+", ""));
    }

    private static KernelBoot grub(String kernel, Startup startup, GrubMenu menu) {
        if (!menu.unrecognized().isEmpty()) {
            return new KernelBoot(List.of(), List.of(), "");
        }
        List<String> kernels = menu.kernels();
        if (!kernels.contains(kernel)) {
            return broken(new BootFault(
                    BootFaultKind.GRUB_LACKS_KERNEL.id(kernel, kernels),
                    "the GRUB menu does not list %s%s"
                            .formatted(
                                    name(kernel),
                                    kernels.isEmpty()
                                            ? " or any other kernel"
                                            : ", only " + Clean.line(String.join(", ", kernels), TextSize.VALUE)),
                    kernels.stream().anyMatch(one -> startup.kernels().containsKey(IMAGE + one))
                            ? Severity.MEDIUM
                            : Severity.HIGH,
                    Remedy.steps(UPDATE_GRUB)));
        }
        GrubMenu.Entry entry = menu.defaultEntry();
        if (isRecovery(entry)) {
            return broken(new BootFault(
                    BootFaultKind.GRUB_RECOVERY_MODE.id(),
                    "GRUB boots into recovery mode, without networking",
                    Severity.HIGH,
                    refused(
                            "the default GRUB entry was set manually",
                            "change GRUB_DEFAULT in /etc/default/grub, then: update-grub")));
        }
        boolean isInstalled = Stream.of(IMAGE, INITRD)
                .allMatch(file -> startup.kernels().getOrDefault(file + entry.kernel(), 0L) > 0);
        Severity severity = isInstalled && entry.hasInitrd() ? Severity.MEDIUM : Severity.HIGH;
        if (isInstalled && isSame(entry.kernel(), kernel)) {
            return entry.hasInitrd()
                    ? new KernelBoot(List.of(), List.of(), "GRUB boots " + name(entry))
                    : broken(new BootFault(
                            BootFaultKind.GRUB_WITHOUT_INITRD.id(entry.kernel()),
                            "GRUB boots %s without its initramfs".formatted(name(entry)),
                            severity,
                            Remedy.steps(UPDATE_GRUB)));
        }
        String other = "GRUB boots %s instead of %s".formatted(name(entry), name(kernel));
        if (startup.pinned().isPresent()) {
            return broken(new BootFault(
                    BootFaultKind.GRUB_IGNORES_PIN.id(kernel, entry.kernel(), entry.id()),
                    other + ", which is pinned",
                    severity,
                    refused(
                            "the pinned kernel differs from GRUB's default entry",
                            "pin the kernel again: proxmox-boot-tool kernel pin " + Shell.word(kernel))));
        }
        if (entry.kernel().isEmpty()) {
            return broken(new BootFault(
                    BootFaultKind.GRUB_OTHER_ENTRY.id(kernel, entry.title()),
                    other,
                    severity,
                    refused(
                            "the default GRUB entry may have been chosen intentionally",
                            "correct GRUB_DEFAULT in /etc/default/grub, then run: update-grub")));
        }
        return broken(
                isInstalled && startup.host().isProxmox() && !entry.kernel().endsWith("-pve")
                        ? new BootFault(
                                BootFaultKind.GRUB_DEBIAN_KERNEL.id(entry.kernel()),
                                "GRUB boots %s, which is not a Proxmox VE kernel".formatted(name(entry)),
                                severity,
                                refused(
                                        "packages must be removed manually",
                                        "remove Debian's kernels: apt remove linux-image-amd64 "
                                                + Shell.word("linux-image-" + entry.kernel()),
                                        "update-grub"))
                        : new BootFault(
                                BootFaultKind.GRUB_OTHER_KERNEL.id(kernel, entry.kernel()),
                                other,
                                severity,
                                Remedy.steps(UPDATE_GRUB)));
    }
}
