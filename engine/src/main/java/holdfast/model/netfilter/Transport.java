package holdfast.model.netfilter;

/** The transport protocol of a socket. */
public enum Transport {
    TCP("tcp"),
    UDP("udp");

    private final String word;

    Transport(String word) {
        this.word = word;
    }

    /** Returns the name that {@code iptables-save}, {@code nft} and {@code ss} use. */
    public String word() {
        return word;
    }

    public PacketKind kind() {
        return this == TCP ? PacketKind.TCP : PacketKind.UDP;
    }
}
