package holdfast.model.proxmox;

import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The certificate files of a node with the state of their keys and the rules of their renewal, at the time of the scan. */
public record NodeCertificates(Certificates files, CertificateKeys keys, Reading<RenewalRules> rules, Instant now) {

    public static final Probe<NodeCertificates> PROBE = Probe.both(
            Probe.both(Certificates.PROBE, Probe.attempt(CertificateKeys.PROBE), Map::entry),
            Probe.both(Probe.attempt(RenewalRules.PROBE), new Probe.Now(), Map::entry),
            (read, timing) -> new NodeCertificates(
                    read.getKey(), CertificateKeys.of(read.getValue()), timing.getKey(), timing.getValue()));

    /** Returns why pveproxy cannot load its certificate or key; empty if no fault is known. */
    public Optional<String> servedFault() {
        return files.served() instanceof Reading.Unknown<Certificate>(var why)
                ? Optional.of(why)
                : keys.served().fault();
    }

    /** Returns the fix for {@link #servedFault}. */
    public Remedy repairServed() {
        return Reissue.ofServed(this);
    }

    /** Returns the fix that renews these files. */
    public Remedy renew(List<String> names) {
        return Reissue.of(names, this);
    }
}
