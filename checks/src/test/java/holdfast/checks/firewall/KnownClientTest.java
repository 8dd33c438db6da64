package holdfast.checks.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Queries;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KnownClientTest {

    @TempDir
    private Path root;

    private ScriptNode node;

    @BeforeEach
    void newNode() {
        node = new ScriptNode(root)
                .file("/etc/postfix/main.cf", "mynetworks = 127.0.0.0/8 [::ffff:127.0.0.0]/104 [::1]/128\n")
                .program("getent", "[ $2 = nas.example.org ] && echo '192.0.2.40      STREAM nas.example.org'")
                .program("ss", "")
                .program("ntpq", "");
    }

    private List<String> clients() throws FirewallRefusal {
        List<String> lines = Queries.run(KnownClient.QUERY, root);
        for (String line : lines) {
            KnownClient client = KnownClient.parse(line);
            assertThat(!client.allowed() || client.client().equals("any") || KnownClient.PORTS.contains(client.port()))
                    .as(line)
                    .isTrue();
        }
        // These services allow any address without a configuration, which matters only if they listen.
        return lines.stream()
                .filter(line -> !line.matches(".* any (Samba|rsync|snmpd|rsyslog|Munin|NRPE|the Zabbix agent)"))
                .toList();
    }

    private List<String> clientsOf(String port) {
        return Queries.run(KnownClient.QUERY, root).stream()
                .filter(line -> line.startsWith("allowed " + port + " "))
                .map(line -> line.split(" ", -1)[3])
                .toList();
    }

    /** A tilde is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tcp 445  | samba/smb.conf | [global]~workgroup = LAB~; hosts allow = 10.4.~[iso]~path = /iso | any
            tcp 445  | samba/smb.conf | [global]~hosts allow = 10.3. 127.~hosts deny = ALL~[iso]~path = /iso | 10.3.0.0/16
            tcp 445  | samba/smb.conf | [global]~hosts allow = 10.3.~hosts deny = 10.9. | 10.3.0.0/16 any
            tcp 873  | rsyncd.conf | uid = nobody~[a]~  path = /a~  hosts allow = 10.3.0.0/24, nas.example.org | 10.3.0.0/24 192.0.2.40
            tcp 873  | rsyncd.conf | [a]~hosts allow = 10.3.0.5~[b]~path = /b | 10.3.0.5 any
            tcp 873  | rsyncd.conf | hosts allow = 10.3.0.5~hosts deny = *~[b]~path = /b | 10.3.0.5
            udp 161  | snmp/snmpd.conf | rocommunity s3cret~sysLocation rack | any
            udp 161  | snmp/snmpd.conf | rocommunity "top secret" -V all~rocommunity s3cret 10.6.0.5 | 10.6.0.5 any
            udp 161  | snmp/snmpd.conf | com2sec -Cn lab ro 10.6.0.5 s3cret~com2sec ro 10.6.0.6 s3cret | 10.6.0.5 10.6.0.6
            udp 161  | snmp/snmpd.conf | rocommunity s3cret 10.6.0.5~rouser monitor priv | 10.6.0.5 any
            udp 514  | rsyslog.d/in.conf | module(load="imudp")~input(type="imudp" port="514") | any
            udp 514  | rsyslog.conf | $UDPServerRun 514~$AllowedSender UDP, 127.0.0.1, 10.5.0.0/24 | 10.5.0.0/24
            tcp 514  | rsyslog.conf | $InputTCPServerRun 514~$AllowedSender UDP, 10.5.0.0/24 | any
            udp 53   | unbound/unbound.conf.d/lan.conf | server:~  access-control: 0.0.0.0/0 refuse~  access-control: 10.5.0.0/24 allow | 10.5.0.0/24
            tcp 4949 | munin/munin-node.conf | allow ^127\\.0\\.0\\.1$~allow ^::1$~allow ^10\\.5\\.0\\.9$~cidr_allow 10.6.0.0/24 | 10.5.0.9 10.6.0.0/24
            tcp 4949 | munin/munin-node.conf | allow ^10.*$ | ^10.*$
            tcp 5666 | nagios/nrpe.cfg | server_port=5666~allowed_hosts=127.0.0.1,::1, 10.5.0.9/32 | 10.5.0.9/32
            tcp 5666 | nagios/nrpe.cfg | server_port=5666~#allowed_hosts=127.0.0.1 | any
            """)
    void serviceAllowsItsListOrAnyAddress(String port, String file, String text, String expected) {
        node.file("/etc/" + file, text.replace('~', '\n') + "\n");
        assertThat(String.join(" ", clientsOf(port))).isEqualTo(expected);
    }

    @Test
    void dnsmasqServesConnectedNetworks() {
        node.file("/proc/net/udp", "  12: 00000000:0035 00000000:0000 07\n")
                .file("/proc/7/comm", "dnsmasq\n")
                .file("/proc/7/cmdline", "dnsmasq\0--local-service\0")
                .program("dnsmasq", "")
                .program("ip", "[ $1 = -4 ] && echo '10.5.0.0/24 dev vmbr1 scope link' || echo 'fe80::/64 dev vmbr1'");
        assertThat(Queries.run(KnownClient.QUERY.replace("\"/proc\"", "\"/proc/\""), root))
                .contains("allowed udp 53 10.5.0.0/24 dnsmasq")
                .noneMatch(line -> line.contains("fe80"));
    }

    @Test
    void boundDnsmasqServesOnlyItsInterfaces() {
        node.file("/proc/net/udp", "  12: 0100140A:0035 00000000:0000 07\n")
                .file("/proc/7/comm", "dnsmasq\n")
                .file("/proc/7/cmdline", "dnsmasq\0--local-service\0")
                .program("dnsmasq", "")
                .program("ip", """
                        [ $1 = -6 ] && echo 'fd20::/64 dev vnet0 metric 256' && exit
                        echo '10.20.0.0/24 dev vnet0 scope link src 10.20.0.1'
                        echo '198.51.100.0/24 dev vmbr0 scope link src 198.51.100.10'""");
        assertThat(Queries.run(KnownClient.QUERY.replace("\"/proc\"", "\"/proc/\""), root))
                .filteredOn(line -> line.contains("udp 53"))
                .containsExactly("allowed udp 53 10.20.0.0/24 dnsmasq", "allowed udp 53 fd20::/64 dnsmasq");
    }

    @Test
    void ganeshaMayHaveAnyClient() {
        node.program("ganesha.nfsd", "");
        assertThat(clientsOf("tcp 2049")).containsExactly("any");
    }

    @Test
    void nfsListsFixedPortsAndTheClientsThatNeedThem() {
        node.file("/var/lib/nfs/etab", "/tank\t10.2.0.0/24(rw,sync)\n")
                .file("/var/lib/nfs/rmtab", "10.2.0.5:/tank:0x00000001\n")
                .file("/etc/nfs.conf", "[mountd]\nport=20048\n[statd]\n# port=32765\n")
                .file("/proc/net/fib_trie", "  |-- 192.0.2.40\n     /32 host LOCAL\n")
                .file("/etc/pve/corosync.conf", "")
                .file("/etc/pve/storage.cfg", """
                        nfs: iso
                        \tserver nas.example.org

                        nfs: old
                        \tserver 192.0.2.40
                        \toptions vers=3

                        nfs: new
                        \tserver 192.0.2.40
                        \toptions vers=4.2

                        nfs: elsewhere
                        \tserver 192.0.2.41
                        """);
        assertThat(Queries.run(KnownClient.QUERY, root))
                .filteredOn(line -> line.matches("seen .*|allowed tcp .* exports"))
                .containsExactly(
                        "allowed tcp 111 10.2.0.0/24 the NFS exports",
                        "allowed tcp 20048 10.2.0.0/24 the NFS exports",
                        "allowed tcp 2049 10.2.0.0/24 the NFS exports",
                        "seen tcp 2049 10.2.0.5 rmtab",
                        "seen tcp 2049 storage:iso showmount",
                        "seen tcp 2049 storage:old storage");
    }

    @Test
    void newNodeHasNoClients() throws FirewallRefusal {
        assertThat(clients()).isEmpty();
    }

    @Test
    void timeServerListsAllowedNetworksAndRecentClients() throws FirewallRefusal {
        node.file("/proc/net/udp", "  12: 00000000:007B 00000000:0000 07\n")
                .program(
                        "chronyd",
                        "printf 'allow 10.1\\nallow all 6.7.8/22\\nallow all\\nallow 2001:db8::/48\\nallow nas.example.org\\n'")
                .program(
                        "chronyc",
                        "printf '10.1.0.12,40,0,6,127,12,0,0,127,4294967295\\n10.1.0.99,40,0,6,127,99999,0,0,127,1\\n'")
                .program(
                        "ntpq",
                        "echo '    11     64   d0 . 3 4     52  0.05      0 40112 10.5.0.7'; echo '    11     64   d0 . 4 4     52  0.05      0   123 192.0.2.1'");
        assertThat(clients())
                .containsExactly(
                        "allowed udp 123 10.1.0.0/16 chrony",
                        "allowed udp 123 192.0.2.40 chrony",
                        "allowed udp 123 2001:db8::/48 chrony",
                        "allowed udp 123 6.7.8.0/22 chrony",
                        "seen udp 123 10.1.0.12 NTP",
                        "seen udp 123 10.5.0.7 NTP");
    }

    @Test
    void configurationFilesNameTheirClients() throws FirewallRefusal {
        node.file("/var/lib/nfs/etab", "/tank\t10.2.0.0/255.255.255.0(rw,sync)\n/iso\t*.example.org(ro)\n")
                .file("/etc/samba/smb.conf", "[global]\n  hosts allow = 10.3. EXCEPT 10.3.0.9\n# hosts allow = 10.4.\n")
                .file("/etc/postfix/main.cf", "mynetworks = 127.0.0.0/8,\n  [2001:db8::]/64\n")
                .file("/etc/snmp/snmpd.conf", "rocommunity \"top secret\" 10.6.0.5\n")
                .file("/etc/zabbix/zabbix_agent2.conf", "Server=nas.example.org,10.7.0.1\n")
                .file("/etc/wireguard/wg1.conf", "PrivateKey = secret\nListenPort = 51821\n");
        assertThat(clients())
                .filteredOn(line -> !line.matches("allowed (... 111|udp 2049) .*"))
                .containsExactly(
                        "allowed tcp 10050 10.7.0.1 the Zabbix agent",
                        "allowed tcp 10050 192.0.2.40 the Zabbix agent",
                        "allowed tcp 2049 *.example.org the NFS exports",
                        "allowed tcp 2049 10.2.0.0/24 the NFS exports",
                        "allowed tcp 25 2001:db8::/64 Postfix",
                        "allowed tcp 445 10.3.0.0/16 Samba",
                        "allowed udp 161 10.6.0.5 snmpd",
                        "allowed udp 51821 any WireGuard");
    }

    @Test
    void onlyStandaloneAcmePluginNeedsPort80() throws FirewallRefusal {
        node.file("/etc/pve/local/config", "acme: account=default\nacmedomain0: pve1.example.org,plugin=dns\n");
        assertThat(clients()).isEmpty();
        node.file("/etc/pve/local/config", "acmedomain0: pve1.example.org\n");
        assertThat(clients()).containsExactly("allowed tcp 80 any ACME");
    }

    @Test
    void closedConnectionShowsClient() throws FirewallRefusal {
        node.program(
                "ss",
                "echo '0 0 [::ffff:10.1.0.11]:9100 [::ffff:10.9.0.5]:40000'; echo '0 0 10.1.0.11:40001 10.9.0.6:443'");
        assertThat(clients()).containsExactly("seen tcp 9100 10.9.0.5 TCP");
    }
}
