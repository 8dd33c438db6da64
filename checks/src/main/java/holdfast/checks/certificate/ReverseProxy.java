package holdfast.checks.certificate;

import holdfast.base.text.Shell;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A socket of another program that may serve the node's certificate.
 *
 * @param unit its systemd service, or {@code -}
 */
record ReverseProxy(String port, String program, String unit, List<Certificate> served, boolean timedOut) {

    private static final int ACME_LIFETIME_DAYS = 100;

    static final Probe<List<ReverseProxy>> PROBE = Probe.command(
            "proxmox.reverse-proxies",
            Perl.command(ClusterFiles.COMMON + ScriptFile.beside(ReverseProxy.class, "proxies.pl")),
            Duration.ofSeconds(30),
            output -> parse(Sections.parse(output.stdout())));

    private static List<ReverseProxy> parse(Sections sections) {
        if (sections.number("tested") != sections.all().size() - 1) {
            throw new IllegalArgumentException("the list of reverse proxies is incomplete");
        }
        return sections.all().keySet().stream()
                .filter(name -> name.startsWith("proxy "))
                .sorted()
                .map(name -> {
                    Sections.Section section = sections.section(name).orElseThrow();
                    String[] words = name.split(" ", 4);
                    return new ReverseProxy(
                            words[1].replaceFirst(".*:", ""),
                            words[2],
                            words[3],
                            Certificates.parse(section.text()),
                            !section.ok());
                })
                .distinct()
                .toList();
    }

    /** Returns a served certificate that one of the node's has replaced, or that has expired. */
    Optional<Certificate> outdated(Certificates files, Instant now) {
        List<Certificate> chain = Certificates.parse(files.chain().certificates());
        boolean hasOtherChain = files.served().matches(served::contains) && !served.containsAll(chain);
        return served.stream()
                .filter(old -> (hasOtherChain
                                && chain.stream()
                                        .skip(1)
                                        .anyMatch(issuer -> issuer.subject().equals(old.subject())
                                                && issuer.notAfter().isAfter(old.notAfter())))
                        || files.node().matches(node -> isReplaced(old, node, false, now))
                        || files.served().matches(custom -> isReplaced(old, custom, files.acme(), now)))
                .findFirst()
                // An expired default certificate does no harm beside a valid one for the node's name.
                .or(() -> served.stream()
                        .filter(one -> !one.names().isEmpty())
                        .max(Comparator.comparing(Certificate::notAfter))
                        .filter(one -> one.notAfter().isBefore(now)));
    }

    /** A proxy may order its own certificate for the same names. ACME clients renew with a third of the lifetime left. */
    private static boolean isReplaced(Certificate old, Certificate current, boolean isAcme, Instant now) {
        boolean sameNames = (!old.subject().isEmpty() && old.subject().equals(current.subject()))
                || (!old.names().isEmpty() && Set.copyOf(old.names()).equals(Set.copyOf(current.names())));
        Duration lifetime = Duration.between(old.notBefore(), old.notAfter());
        return sameNames
                && (old.notBefore().isBefore(current.notBefore())
                        || old.notAfter().isBefore(current.notAfter()))
                && ((!isAcme
                                && lifetime.toDays() > ACME_LIFETIME_DAYS
                                && old.issuer().equals(current.issuer()))
                        || now.plus(lifetime.dividedBy(4)).isAfter(old.notAfter()));
    }

    String advice() {
        String copy = "if %s has its own certificate and key files, update them".formatted(program);
        // A published port belongs to Docker's own service, which does not serve the certificate.
        return unit.equals("-") || program.equals("docker-proxy")
                ? copy + "; then reload the program on port " + port
                : copy + "; then: systemctl reload-or-restart " + Shell.word(unit);
    }
}
