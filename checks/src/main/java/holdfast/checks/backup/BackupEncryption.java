package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.backup.StoredBackups.Storage;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks that off-site backups are encrypted, and can still be decrypted after the loss of the cluster. */
@CheckInfo(
        id = "backup.encryption",
        title = "Off-site guest backups are encrypted, with a master key or a recorded copy of the key",
        problem = "Off-site guest backups are not encrypted, or their key is not backed up",
        severity = Severity.MEDIUM,
        tags = {"guests"},
        references = {
            "Proxmox VE Administration Guide, Proxmox Backup Server: Encryption",
            "pve-storage src/PVE/Storage/PBSPlugin.pm"
        },
        headlines = {
            @Headline(subject = "key-missing", text = "The key of encrypted backups is missing"),
            @Headline(subject = "unencrypted\\S*", text = "Off-site guest backups are not encrypted"),
            @Headline(subject = "no-key-copy", text = "The backup encryption key has no copy outside the cluster")
        })
public final class BackupEncryption implements Check.OfCluster<StoredBackups> {

    @Override
    public Probe<StoredBackups> probe(Policy policy) {
        return StoredBackups.PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    /** A fault of one storage. */
    private record Fault(FaultId id, Severity severity, String message, String storage, List<CharSequence> steps) {}

    @Override
    public Verdict evaluate(List<Member<StoredBackups>> members, Policy policy) {
        SortedMap<String, Storage> storages = new TreeMap<>();
        Map<String, String> unreachable = new HashMap<>();
        Set<String> unencrypted = new HashSet<>();
        Set<String> encrypted = new HashSet<>();
        Set<String> listed = new HashSet<>();
        List<String> unread = new ArrayList<>();
        for (Member<StoredBackups> member : members) {
            switch (member.reading()) {
                case Reading.Unknown<StoredBackups>(var why) -> unread.add("%s: %s".formatted(member.node(), why));
                case Reading.Known<StoredBackups>(var stored) -> {
                    stored.storages().forEach(storage -> storages.putIfAbsent(storage.name(), storage));
                    unreachable.putAll(stored.unreachable());
                    stored.storages().stream()
                            .map(Storage::name)
                            .filter(name -> !stored.unreachable().containsKey(name))
                            .forEach(listed::add);
                    stored.backups()
                            .forEach(backup -> (backup.encrypted() ? encrypted : unencrypted).add(backup.storage()));
                }
            }
        }
        if (storages.isEmpty() && !unread.isEmpty()) {
            return unknown("the backup storages could not be read: %s", unread.getFirst());
        }
        List<Storage> offSite = storages.values().stream()
                .filter(storage ->
                        policy.get(PolicyKeys.BACKUP_OFFSITE).contains(storage.name()) || isPublic(storage.server()))
                .toList();
        Optional<Storage> unresolved = storages.values().stream()
                .filter(storage -> !offSite.contains(storage)
                        && !storage.server().equals("-")
                        && Cidr.enclosing(storage.server()).isEmpty())
                .findFirst();
        if (offSite.isEmpty() && unresolved.isPresent()) {
            return unresolved(unresolved.get());
        }
        if (storages.isEmpty()
                && members.stream()
                        .allMatch(member -> member.reading()
                                .matches(stored -> stored.known().isEmpty()))) {
            return nothingToExamine("there are no guests");
        }
        if (offSite.isEmpty() && !policy.get(PolicyKeys.BACKUP_OFFSITE).isEmpty()) {
            return nothingToExamine(
                    "backup.offsite in the policy lists %s, but no such backup storage exists",
                    String.join(", ", policy.get(PolicyKeys.BACKUP_OFFSITE)));
        }
        if (offSite.isEmpty()) {
            return nothingToExamine(
                    "no backup storage has a public address or is listed in backup.offsite in the policy");
        }
        List<Fault> faults = offSite.stream()
                .flatMap(storage ->
                        fault(storage, unencrypted.contains(storage.name()), encrypted.contains(storage.name()), policy)
                                .stream())
                .toList();
        if (!faults.isEmpty()) {
            return failed(faults);
        }
        if (unresolved.isPresent()) {
            return unresolved(unresolved.get());
        }
        Optional<String> unlisted = offSite.stream()
                .map(Storage::name)
                .filter(name -> !listed.contains(name))
                .findFirst();
        return unlisted.isPresent()
                ? unknown(
                        "cannot determine whether the backups on %s are encrypted: %s",
                        unlisted.get(),
                        Clean.line(
                                unreachable.getOrDefault(unlisted.get(), "the backups could not be listed"),
                                TextSize.VALUE))
                : passed(offSite.stream().map(Storage::name).toList());
    }

    private static Verdict passed(List<String> offSite) {
        return pass(
                        "the backups on %s are encrypted, and each key has a master key or is listed in backup.kept_keys",
                        String.join(", ", offSite))
                .evidence("off-site storages with an encryption key", offSite, "/etc/pve/storage.cfg");
    }

    private static Verdict unresolved(Storage storage) {
        return unknown(
                "cannot determine whether storage %s is off-site: its server name %s does not resolve",
                storage.name(), storage.server());
    }

    private static boolean isPublic(String server) {
        return Cidr.enclosing(server).filter(address -> !address.isPrivate()).isPresent();
    }

    private static Optional<Fault> fault(Storage storage, boolean hasUnencrypted, boolean hasEncrypted, Policy policy) {
        String name = storage.name();
        if (!storage.type().equals("pbs")) {
            return Optional.of(
                    new Fault(
                            FaultId.of("unencrypted-type", name, storage.type()),
                            Severity.MEDIUM,
                            "the backups on %s (%s) are not encrypted: Proxmox VE only encrypts backups to a Proxmox Backup Server"
                                    .formatted(name, storage.type()),
                            name,
                            List.of(
                                    "store the backups on a Proxmox Backup Server, or on an encrypted file system that you control")));
        }
        if (!storage.encrypts() && hasEncrypted) {
            return Optional.of(new Fault(
                    FaultId.of("key-missing", name),
                    Severity.MEDIUM,
                    "storage %s contains encrypted backups but has no key: they cannot be restored here, and new backups are not encrypted"
                            .formatted(name),
                    name,
                    List.of(
                            "install the original key, because a new one cannot decrypt these backups: pvesm set %s --encryption-key KEY_FILE"
                                    .formatted(name))));
        }
        if (!storage.encrypts()) {
            return Optional.of(new Fault(
                    FaultId.of("unencrypted", name),
                    Severity.MEDIUM,
                    "the backups on %s are not encrypted".formatted(name),
                    name,
                    List.of(
                            // The list may be a day old, and autogen replaces an existing key.
                            "generate a key unless one exists: test -e %s || pvesm set %s --encryption-key autogen"
                                    .formatted(keyFile(name), name),
                            printKeyAdvice(name))));
        }
        if (!storage.masterKey() && !hasDeclaredCopy(storage.key(), policy.get(PolicyKeys.BACKUP_KEPT_KEYS))) {
            return Optional.of(new Fault(
                    FaultId.of("no-key-copy", name),
                    Severity.MEDIUM,
                    "the encryption key of storage %s has no known copy outside the cluster".formatted(name),
                    name,
                    storage.key().equals("1")
                            ? List.of(
                                    printKeyAdvice(name),
                                    "then record its fingerprint in storage.cfg: pvesm set %s --encryption-key %s"
                                            .formatted(name, keyFile(name)),
                                    "if the key file has no fingerprint, add a master key instead: pvesm set %s --master-pubkey PUBLIC_KEY_FILE"
                                            .formatted(name))
                            : List.of(
                                    printKeyAdvice(name),
                                    PolicyEntry.add(PolicyKeys.BACKUP_KEPT_KEYS, storage.key())
                                            .step("then record the copy in the policy"))));
        }
        return hasUnencrypted
                ? Optional.of(
                        new Fault(
                                FaultId.of("unencrypted-backups", name),
                                Severity.LOW,
                                "storage %s has an encryption key, but the newest backup of some guests is not encrypted"
                                        .formatted(name),
                                name,
                                List.of(
                                        "back up these guests again, then prune the backups that were made before the key was added")))
                : Optional.empty();
    }

    private static String printKeyAdvice(String storage) {
        return "print the key and store it outside the cluster: proxmox-backup-client key paperkey %s --output-format text"
                .formatted(keyFile(storage));
    }

    private static String keyFile(String storage) {
        return "/etc/pve/priv/storage/%s.enc".formatted(storage);
    }

    /** Proxmox VE shows either the first eight bytes of a fingerprint or all of it. */
    private static boolean hasDeclaredCopy(String key, List<String> kept) {
        String wanted = key.toLowerCase(Locale.ROOT);
        return kept.stream()
                .map(one -> one.toLowerCase(Locale.ROOT))
                .anyMatch(one -> wanted.startsWith(one) || (wanted.length() >= 23 && one.startsWith(wanted)));
    }

    private static Verdict failed(List<Fault> faults) {
        Severity worst =
                faults.stream().map(Fault::severity).max(Severity::compareTo).orElseThrow();
        return FaultId.addTo(
                        fail(
                                "%s",
                                String.join(
                                        "; ",
                                        faults.stream().map(Fault::message).toList())),
                        faults.stream().map(Fault::id))
                .severity(worst)
                .expected("encrypted backups, with a copy of the key outside the cluster")
                .actual(String.join("; ", faults.stream().map(Fault::message).toList()))
                .advice(faults.stream()
                        .flatMap(fault -> fault.steps().stream())
                        .distinct()
                        .toArray(CharSequence[]::new));
    }
}
