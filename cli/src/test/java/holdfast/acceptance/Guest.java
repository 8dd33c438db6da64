package holdfast.acceptance;

/** A guest that the suite has created. */
public record Guest(Kind kind, int vmid, String storage) {

    /** A VM or a container. */
    public enum Kind {
        VM("qm", "qemu-server", "images"),
        CONTAINER("pct", "lxc", "rootdir");

        private final String program;
        private final String directory;
        private final String content;

        Kind(String program, String directory, String content) {
            this.program = program;
            this.directory = directory;
            this.content = content;
        }

        /** The content type that a storage needs for its disks. */
        String content() {
            return content;
        }
    }

    /** Whether the node has the guest's configuration, and runs the guest. */
    public boolean runsOn(Node node) {
        return node.succeeds("test -e /etc/pve/%s/%d.conf && %s status %2$d | grep -x 'status: running'"
                .formatted(kind.directory, vmid, kind.program));
    }
}
