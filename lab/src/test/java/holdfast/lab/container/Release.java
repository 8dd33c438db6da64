package holdfast.lab.container;

/** The Debian release of a simulated node: bookworm for Proxmox VE 8, trixie for Proxmox VE 9. */
public enum Release {
    BOOKWORM("bookworm"),
    TRIXIE("trixie");

    private final String codename;

    Release(String codename) {
        this.codename = codename;
    }

    public String codename() {
        return codename;
    }
}
