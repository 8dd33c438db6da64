package holdfast.checks.logging;

import static holdfast.model.retention.JournaldUnits.BYTES;
import static holdfast.model.retention.JournaldUnits.SECONDS;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.base.text.Plural;
import holdfast.model.access.LogPath;
import holdfast.model.retention.HigherRetention;
import holdfast.model.retention.JournaldUnits;
import holdfast.model.retention.RetentionSetting;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How long journald keeps its entries (journald.conf(5)). */
public final class JournaldLimits {

    public static final String DROP_IN = RetentionSetting.Location.JOURNALD;

    private static final long DAY = 86_400;
    private static final long MEGABYTE = 1 << 20;
    private static final long MAX_FIXED_SIZE = 32 * 1024 * MEGABYTE;
    private static final long DEFAULT_CAP = 4096 * MEGABYTE;

    /**
     * The model of the drop-in. It repeats the node's own limits where they suffice.
     *
     * @param limitsAge whether entries are deleted after {@code days}
     * @param limitsSize whether {@code megabytes} replaces journald's default size limit
     * @param files the maximum number of journal files
     */
    public record DropIn(boolean limitsAge, int days, boolean limitsSize, int megabytes, int files) {}

    /** A journal whose first entries were deleted, and that reaches back less far than required. */
    private record Usage(long seconds, long used, long files, long size, long available) {}

    /** The row of a {@link Usage}, with the time of the oldest entry and the blocks of the file system. */
    private record UsageRow(long oldest, long used, long files, long blockSize, long blocks, long availableBlocks) {
        Usage at(long now) {
            return new Usage(Math.max(1, now - oldest), used, files, blockSize * blocks, blockSize * availableBlocks);
        }
    }

    private final int days;
    private final boolean onDisk;
    private final long maxAge;
    private final Optional<Long> maxUse;
    private final Optional<Long> keepFree;
    private final long maxFiles;
    private final Optional<Usage> usage;

    /**
     * Reads the probe's rows.
     *
     * @param now the node's time, in seconds
     * @throws IllegalArgumentException if a limit cannot be parsed
     */
    JournaldLimits(LogPath path, KeywordRows rows, long now, int days) {
        this.days = days;
        onDisk = rows.value("stored").orElseThrow().equals("disk")
                && !path.setting("Storage").orElse("auto").matches("volatile|none");
        maxAge = path.setting("MaxRetentionSec")
                .filter(text -> !text.equals("infinity"))
                .map(text -> quantity(text, SECONDS))
                .orElse(0L);
        maxUse = path.setting("SystemMaxUse").map(text -> quantity(text, BYTES)).filter(bytes -> bytes > 0);
        keepFree = path.setting("SystemKeepFree").map(text -> quantity(text, BYTES));
        maxFiles = path.setting("SystemMaxFiles").map(Long::valueOf).orElse(100L);
        usage = rows.all("short", UsageRow.class).stream().findFirst().map(row -> row.at(now));
    }

    private static long quantity(String text, JournaldUnits units) {
        return units.parse(text)
                .orElseThrow(() -> new IllegalArgumentException("journald has the unrecognized limit " + text));
    }

    private long sizeLimit(Usage now) {
        return maxUse.orElse(Math.min(now.size() / 10, DEFAULT_CAP));
    }

    /** The size that the journal can reach on its file system. */
    private long room(Usage now) {
        return now.used() + now.available() - keepFree.orElse(Math.min(now.size() / 20, DEFAULT_CAP));
    }

    /** journald deletes entire files, of an eighth of the limit and often at least 8 MB, so a full journal is smaller. */
    private boolean isFull(Usage now) {
        long limit = Math.min(sizeLimit(now), room(now));
        return now.used() >= limit - Math.max(limit / 4, 16 * MEGABYTE);
    }

    private boolean hasTooManyFiles(Usage now) {
        return maxFiles > 0 && now.files() >= maxFiles;
    }

    /** The size for the required days at the present rate, with a margin, in steps of 256 MB. */
    private long needed(Usage now) {
        double bytes = Math.max(1.5 * now.used() * days * DAY / now.seconds(), 2.0 * now.used());
        return (long) (Math.ceil(bytes / (256 * MEGABYTE)) * 256 * MEGABYTE);
    }

    List<FaultMessage> faults() {
        List<FaultMessage> faults = new ArrayList<>();
        if (!onDisk) {
            faults.add(new FaultMessage(FaultId.of("journal-volatile"), "the journal is not stored on disk"));
        }
        if (maxAge > 0 && maxAge < days * DAY) {
            faults.add(new FaultMessage(
                    FaultId.of("journal-age", maxAge),
                    "MaxRetentionSec deletes journal entries after " + span(maxAge)));
        }
        usage.filter(now -> onDisk && (isFull(now) || hasTooManyFiles(now)))
                .ifPresent(now -> faults.add(new FaultMessage(
                        FaultId.of("journal-size"),
                        "the journal has reached its size limit (%d MB in %s) and covers only %s"
                                .formatted(
                                        now.used() / MEGABYTE,
                                        Plural.count(now.files(), "file"),
                                        span(now.seconds())))));
        return faults;
    }

    /** The limit by age, for the evidence of a pass. */
    String ageLimit() {
        return maxAge > 0 ? "MaxRetentionSec " + span(maxAge) : "no MaxRetentionSec";
    }

    static String span(long seconds) {
        if (seconds < 3600) {
            return "less than an hour";
        }
        return seconds < DAY ? Plural.count(seconds / 3600, "hour") : Plural.count(seconds / DAY, "day");
    }

    /**
     * Returns why a higher limit is unsafe. The journal must not take more than half of the free space. That space may be
     * shared with guests, as on ZFS, so there is also a fixed limit.
     */
    Optional<String> obstacle() {
        return usage.filter(now -> isFull(now)
                        && needed(now)
                                > Math.min(MAX_FIXED_SIZE, Math.min(room(now), now.used() + now.available() / 2)))
                .map(now -> "at its present rate the journal needs %d MB for %s, and %s"
                        .formatted(
                                needed(now) / MEGABYTE,
                                Plural.count(days, "day"),
                                needed(now) > MAX_FIXED_SIZE
                                        ? "a fix allows at most %d MB".formatted(MAX_FIXED_SIZE / MEGABYTE)
                                        : "only %d MB are free".formatted(now.available() / MEGABYTE)));
    }

    List<Change> changes() {
        long bytes = Math.max(usage.filter(this::isFull).map(this::needed).orElse(0L), maxUse.orElse(0L));
        long files = usage.filter(now -> isFull(now) || hasTooManyFiles(now))
                .map(now -> Math.max(Math.max(maxFiles, 1000), Math.max(2 * now.files(), bytes / (32 * MEGABYTE))))
                .orElse(maxFiles);
        DropIn model = new DropIn(
                maxAge > 0,
                Math.clamp(Math.ceilDiv(maxAge, DAY), days, Integer.MAX_VALUE),
                bytes > 0,
                Math.clamp(Math.ceilDiv(bytes, MEGABYTE), 0, Integer.MAX_VALUE),
                Math.clamp(files, 0, Integer.MAX_VALUE));
        return changes(model);
    }

    /**
     * Returns the present drop-in with the age limit that a new node would get.
     *
     * @param otherLimits the output of {@link HigherRetention#OTHER_JOURNAL_LIMITS}
     */
    DropIn reconciled(String text, String otherLimits) {
        long otherAge = RetentionSetting.JOURNAL_AGE
                .amountIn(otherLimits)
                .filter(seconds -> seconds < Long.MAX_VALUE)
                .orElse(0L);
        long wanted = Math.max(days * DAY, otherAge);
        return new DropIn(
                otherAge > 0 && maxAge > 0 && text.contains("MaxRetentionSec="),
                Math.clamp(Math.ceilDiv(Math.min(maxAge, wanted), DAY), days, Integer.MAX_VALUE),
                maxUse.isPresent() && text.contains("SystemMaxUse="),
                Math.clamp(Math.ceilDiv(maxUse.orElse(0L), MEGABYTE), 0, Integer.MAX_VALUE),
                Math.clamp(maxFiles, 0, Integer.MAX_VALUE));
    }

    boolean isShortenedBy(DropIn model) {
        return model.limitsAge() && model.days() * DAY < maxAge;
    }

    static List<Change> changes(DropIn model) {
        return List.of(
                new Change.WriteFile(DROP_IN, "logging/journald.conf", model),
                new Change.Reload(
                                "systemctl restart systemd-journald.service && journalctl --flush",
                                "restart journald",
                                ServiceLoads.NONE)
                        .keepingVote());
    }
}
