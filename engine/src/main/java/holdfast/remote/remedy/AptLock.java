package holdfast.remote.remedy;

import holdfast.remote.probe.ScriptFile;

/**
 * The lock of apt's daily jobs, which run unattended-upgrades (apt.systemd.daily). apt-get does not wait for the lock of
 * its package lists, and dpkg waits for no lock.
 */
public final class AptLock {

    /** Precedes a command that uses apt, and takes the lock. If the wait expires, the command runs without it. */
    public static final String WAIT = take(120) + "\n";

    /** Defines {@code recover_dpkg}, which the undo of an installation or removal calls once it has the lock. */
    public static final String RECOVERY = ScriptFile.beside(AptLock.class, "recover-dpkg.sh");

    /** Defines {@code keeping_data}, through which the undo of an installation purges packages. */
    public static final String KEEPING_DATA = ScriptFile.beside(AptLock.class, "keeping-data.sh");

    /** dpkg's journal outlasts dpkg only after an interruption, and apt then refuses to run. */
    private static final String IS_DPKG_CLEAN = """
            ! ls /var/lib/dpkg/updates 2>/dev/null | grep -qx '[0-9]*' || grep -q ":$(stat -c %i /var/lib/dpkg/lock) " /proc/locks""";

    /** Refuses a fix that needs apt while dpkg is interrupted. */
    public static final Change USABLE = usableUnless("false");

    private AptLock() {}

    /** Returns {@link #USABLE} for a step that does not need apt if this command succeeds. */
    public static Change usableUnless(String test) {
        return new Change.Precondition(
                test + " || " + IS_DPKG_CLEAN,
                "dpkg was interrupted, so apt cannot install packages",
                "complete the interrupted installation: dpkg --configure -a");
    }

    /** Returns a command that fails if the lock stays taken. Otherwise the script and its children hold it. */
    public static String take(int seconds) {
        return "[ ! -w /var/lib/apt ] || { exec 8>>/var/lib/apt/daily_lock && flock -w %d 8; }".formatted(seconds);
    }
}
