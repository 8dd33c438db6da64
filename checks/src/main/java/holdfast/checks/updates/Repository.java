package holdfast.checks.updates;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One component of an enabled repository. A text that is absent or may not leave the node is {@code -}.
 *
 * @param file the file that lists it
 * @param path {@code pve} or {@code ceph-RELEASE}
 * @param origin the first word of the field in its Release file
 * @param codename from its Release file
 * @param age the time since its server last responded to apt; empty if it never did
 * @param lacksInRelease whether it has no InRelease file; the age is then the time since its content last changed
 * @param isIndexed whether apt has its list of packages
 * @param priority its pin priority
 * @param isUsed whether it is the preferred source of an installed version
 * @param isUntrusted whether apt rejects the signature of its stored Release file
 */
record Repository(
        String file,
        String host,
        String path,
        String suite,
        String component,
        String origin,
        String codename,
        boolean isSecurity,
        Optional<Duration> age,
        boolean lacksInRelease,
        boolean isIndexed,
        int priority,
        boolean isUsed,
        boolean isUntrusted) {

    /** {@code apt.pl} has the same limit. */
    static final Duration STALE = Duration.ofDays(3);

    private static final String PVE = "pve-?(?:enterprise|no-subscription|test)";

    private static final Pattern ROW = Pattern.compile(
            "(/\\S+) (\\S+) (-|pve|ceph-[a-z]+) (\\S+) (\\S+) (\\S+) (\\S+) (security|other) (never|-?\\d{1,12})(-unchanged)? (indexed|empty)"
                    + "(?: (-?\\d{1,6}))?( used)?( untrusted)?");

    static Repository parse(String line) {
        Matcher row = ROW.matcher(line);
        if (!row.matches()) {
            throw new IllegalArgumentException("unrecognized repository: " + line);
        }
        // Proxmox's servers also have the repository of Proxmox VE at an older address, without the product.
        boolean hasOlderAddress = row.group(3).equals("-")
                && row.group(2).endsWith(".proxmox.com")
                && row.group(5).matches(PVE);
        return new Repository(
                row.group(1),
                row.group(2),
                hasOlderAddress ? "pve" : row.group(3),
                row.group(4),
                row.group(5),
                row.group(6),
                row.group(7),
                row.group(8).equals("security"),
                Optional.of(row.group(9))
                        .filter(age -> !age.equals("never"))
                        .map(age -> Duration.ofSeconds(Long.parseLong(age))),
                row.group(10) != null,
                row.group(11).equals("indexed"),
                // apt shows no priority for a repository without a list.
                row.group(12) == null ? 500 : Integer.parseInt(row.group(12)),
                row.group(13) != null,
                row.group(14) != null);
    }

    /** The channel of a component of Proxmox VE or Ceph. {@code main} is the former name of Ceph's public one. */
    static String channel(String component) {
        return component.equals("main") ? "no-subscription" : component.replaceFirst("^pve-?", "");
    }

    /** By component, so that a mirror counts. */
    boolean isPve() {
        return component.matches(PVE);
    }

    /** Whether it has the security updates of the base system. A flat mirror has no component. */
    boolean isMainSecurity() {
        return isSecurity && component.matches("main|-");
    }

    /** Whether it is a Debian release itself, without its updates or backports. */
    boolean isBase() {
        return origin.equals("Debian") && !isSecurity && !codename.contains("-");
    }

    boolean isCeph() {
        return path.startsWith("ceph-");
    }

    /** Whether it is Proxmox VE or Ceph on a server of Proxmox. */
    boolean isOfficial() {
        return host.endsWith(".proxmox.com") && !path.equals("-");
    }

    /** Whether it needs a subscription. */
    boolean isEnterprise() {
        return host.equals("enterprise.proxmox.com");
    }

    /** Whether an earlier version of holdfast has listed it in a file that Proxmox's tools do not edit. */
    boolean isInFormerFile() {
        return file.matches("/etc/apt/sources\\.list\\.d/holdfast-proxmox\\.(?:list|sources)");
    }

    /** The Debian release that it is built for. Empty for a third party, which may serve several with one suite. */
    Optional<String> release() {
        boolean isVendor = isPve() || isOfficial() || origin.matches("Debian|Proxmox") || host.endsWith(".debian.org");
        return Optional.of((codename.equals("-") ? suite : codename).replaceFirst("-.*", ""))
                // An alias is resolved only by the Release file.
                .filter(name -> isVendor && !name.matches("|(?:old)*stable"));
    }

    /** A time in the future says nothing about the age. */
    boolean isFresh() {
        return age.filter(since -> since.abs().compareTo(STALE) <= 0).isPresent();
    }

    String name() {
        return "%s %s %s"
                .formatted(host.equals("-") ? "local" : host, isCeph() ? path : suite, component)
                .replace(" -", "");
    }
}
