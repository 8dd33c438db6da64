package holdfast.remote.remedy;

/**
 * The lock of apt's daily jobs, which run unattended-upgrades (apt.systemd.daily). apt-get does not wait for the lock of
 * its package lists, and dpkg waits for no lock.
 */
public final class AptLock {

    /** Precedes a command that uses apt, and takes the lock. If the wait expires, the command runs without it. */
    public static final String WAIT = take(120) + "\n";

    private AptLock() {}

    /** Returns a command that fails if the lock stays taken. Otherwise the script and its children hold it. */
    public static String take(int seconds) {
        return "[ ! -w /var/lib/apt ] || { exec 8>>/var/lib/apt/daily_lock && flock -w %d 8; }".formatted(seconds);
    }
}
