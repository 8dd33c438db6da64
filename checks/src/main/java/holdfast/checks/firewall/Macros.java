package holdfast.checks.firewall;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The ports of Proxmox VE's firewall macros (pve-firewall, Firewall.pm: pve_fw_macros). Loading that module is too expensive for a scan, so the acceptance suite compares them. */
final class Macros {

    /** An inclusive range of ports. */
    record Ports(int first, int last) {
        boolean contains(int port) {
            return first <= port && port <= last;
        }
    }

    /**
     * One macro per line, with its TCP ports. {@code u} marks a UDP port, and {@code p} an IP protocol without ports.
     * ICMP and the rule of SMB for replies are not listed.
     */
    private static final String TABLE = """
            Amanda 10080 u10080
            Auth 113
            BGP 179
            BitTorrent 6881:6889 u6881
            BitTorrent32 6881:6999 u6881
            CVS 2401
            Ceph 6789 3300 6800:7300
            Citrix 1494 2598 u1604
            DAAP 3689 u3689
            DCC 6277
            DHCPfwd u67:68
            DHCPv6 u546:547
            DNS 53 u53
            Distcc 3632
            FTP 21
            Finger 79
            GNUnet 2086 1080 u2086 u1080
            GRE p47
            Git 9418
            HKP 11371
            HTTP 80
            HTTPS 443
            ICPV2 u3130
            ICQ 5190
            IMAP 143
            IMAPS 993
            IPIP p94
            IPsec u500 p50
            IPsecah u500 p51
            IPsecnat u500 u4500 p50
            IRC 6667
            Jetdirect 9100
            L2TP u1701
            LDAP 389
            LDAPS 636
            MDNS u5353
            MSNP 1863
            MSSQL 1433
            Mail 25 465 587
            Munin 4949
            MySQL 3306
            NNTP 119
            NNTPS 563
            NTP u123
            NeighborDiscovery
            OSPF p89
            OpenVPN u1194
            PCA 5631 u5632
            PMG 8006
            POP3 110
            POP3S 995
            PPtP 1723 p47
            Ping
            PostgreSQL 5432
            Printer 515
            RDP 3389
            RIP u520
            RNDC 953
            Razor 2703
            Rdate 37
            Rsync 873
            SANE 6566
            SMB 135 139 445 u135 u445 u137:139
            SMBswat 901
            SMTP 25
            SMTPS 465
            SNMP 161 u161:162
            SPAMD 783
            SPICEproxy 3128
            SSH 22
            SVN 3690
            SixXS 3874 u3740 u5072 u8374 p41
            Squid 3128
            Submission 587
            Syslog 514 u514
            TFTP u69
            Telnet 23
            Telnets 992
            Time 37
            Trcrt u33434:33524
            VNC 5900:5999
            VNCL 5500
            Web 80 443
            Webcache 8080
            Webmin 10000
            Whois 43
            """;

    private static final Map<String, List<Ports>> TCP = table("");
    private static final Map<String, List<Ports>> UDP = table("u");
    private static final Map<String, List<Ports>> PROTOCOLS = table("p");

    private Macros() {}

    private static Map<String, List<Ports>> table(String mark) {
        Map<String, List<Ports>> macros = new HashMap<>();
        for (String line : TABLE.lines().toList()) {
            String[] words = line.split(" ");
            List<Ports> ports = Stream.of(words)
                    .skip(1)
                    .filter(word -> word.matches(mark + "[0-9:]+"))
                    .map(word -> ports(word.substring(mark.length())))
                    .toList();
            macros.put(words[0].toLowerCase(Locale.ROOT), ports);
        }
        return Map.copyOf(macros);
    }

    /** Parses a port, or a range such as {@code 5900:5999}. */
    static Ports ports(String text) {
        String[] ends = text.split(":");
        return new Ports(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
    }

    /** Returns the TCP ports of a macro, ignoring case; empty for an unknown macro. */
    static Optional<List<Ports>> tcp(String name) {
        return Optional.ofNullable(TCP.get(name.toLowerCase(Locale.ROOT)));
    }

    /** Returns the UDP ports that a macro is known to open. */
    static List<Ports> udp(String name) {
        return UDP.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
    }

    /** Returns the numbers of the IP protocols without ports that a macro is known to allow. */
    static List<String> protocols(String name) {
        return PROTOCOLS.getOrDefault(name.toLowerCase(Locale.ROOT), List.of()).stream()
                .map(number -> Integer.toString(number.first()))
                .toList();
    }
}
