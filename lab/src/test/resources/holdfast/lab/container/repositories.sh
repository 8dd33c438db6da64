# Small apt repositories for a container node. RealNode appends a call of one function.
set -eu
R=/usr/local/share/lab-repositories
SUITE=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

# build PATH SUITE COMPONENT ORIGIN: an unsigned repository with one package, which is not installed.
build() {
    index=$3/binary-$(dpkg --print-architecture)/Packages
    mkdir -p "$R/$1/dists/$2/${index%/*}"
    cd "$R/$1/dists/$2"
    printf 'Package: lab-example\nVersion: 1\nArchitecture: all\nFilename: none.deb\nSize: 1\n\n' >"$index"
    printf 'Origin: %s\nCodename: %s\nDate: %s\nComponents: %s\nSHA256:\n %s %s %s\n' "$4" "$2" "$(date -Ru -d '1 hour ago')" "$3" \
        "$(sha256sum <"$index" | cut -c 1-64)" "$(wc -c <"$index")" "$index" >Release
}

mirror() {
    build mirror/pve "$SUITE" pve-no-subscription Proxmox
    build mirror/security "$SUITE-security" main Debian
    printf 'deb [trusted=yes] file:%s\n' "$R/mirror/pve $SUITE pve-no-subscription" "$R/mirror/security $SUITE-security main" \
        >/etc/apt/sources.list.d/mirror.list
    apt-get -qq update
}

# The sources of a new installation. A proxy on the loopback interface serves the public repositories, and
# responds with 401 for the enterprise ones.
installed() {
    build download.proxmox.com/debian/pve "$SUITE" pve-no-subscription Proxmox
    build download.proxmox.com/debian/ceph-squid "$SUITE" no-subscription Proxmox
    build mirror/security "$SUITE-security" main Debian
    cd /etc/apt/sources.list.d
    echo "deb [trusted=yes] file:$R/mirror/security $SUITE-security main" >debian.list
    if [ "$SUITE" = bookworm ]; then
        echo "deb https://enterprise.proxmox.com/debian/pve $SUITE pve-enterprise" >pve-enterprise.list
        echo "deb https://enterprise.proxmox.com/debian/ceph-squid $SUITE enterprise" >ceph.list
    else
        stanza='Types: deb\nURIs: https://enterprise.proxmox.com/debian/%s\nSuites: %s\nComponents: %s\n'
        printf "$stanza" pve "$SUITE" pve-enterprise >pve-enterprise.sources
        printf "$stanza" ceph-squid "$SUITE" enterprise >ceph.sources
        cp /usr/share/keyrings/debian-archive-keyring.gpg /usr/share/keyrings/proxmox-archive-keyring.gpg
    fi
    printf 'Acquire::%s;\n' 'http::Proxy "http://127.0.0.1:3142"' 'https::Proxy "http://127.0.0.1:3142"' \
        'https::CAInfo "'"$R"'/server.pem"' 'AllowInsecureRepositories true' 'Retries 0' >/etc/apt/apt.conf.d/70lab
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=enterprise.proxmox.com \
        -addext subjectAltName=DNS:enterprise.proxmox.com -keyout "$R/server.key" -out "$R/server.pem"
    cat >"$R/proxy" <<'PERL'
use IO::Socket::INET;
use IO::Socket::SSL;
my $root = $ARGV[0];
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:3142", Listen => 9, ReuseAddr => 1) or die $!;
exit if fork;
$SIG{PIPE} = "IGNORE";
sub request { my ($client) = @_; local $/ = "\r\n\r\n"; return scalar <$client> }
while (my $client = $server->accept) {
    my ($path) = request($client) =~ m{^GET http://(\S+)};
    if (!$path) {
        print $client "HTTP/1.1 200 OK\r\n\r\n";
        IO::Socket::SSL->start_SSL($client, SSL_server => 1, SSL_cert_file => "$root/server.pem", SSL_key_file => "$root/server.key") or next;
        request($client);
    }
    my $body = $path && open(my $file, "<", "$root/$path") ? `cat $root/$path` : undef;
    printf $client "HTTP/1.1 %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s",
        defined $body ? "200 OK" : $path ? "404 Not Found" : "401 Unauthorized", length $body, $body;
    close $client;
}
PERL
    systemd-run -q --collect --unit lab-repositories -p Type=forking perl "$R/proxy" "$R"
}

# What Proxmox's installer leaves and needs no kernel. Only root can log in, and sudo's directory exists without sudo.
from_iso() {
    installed
    rm -f /var/lib/apt/lists/*_*
    for user in ops carl plain noisy; do userdel -r "$user"; done
    echo 'user:root@pam:1:0:::root@example.com::' >/etc/pve/user.cfg
    rm -f /etc/pve/domains.cfg /etc/pve/priv/token.cfg /etc/pve/priv/shadow.cfg /etc/pve/priv/tfa.cfg
    SUDO_FORCE_REMOVE=yes dpkg --purge sudo
    rm -rf /etc/sudoers.d
    install -D -m 0440 /dev/null /etc/sudoers.d/zfs
    ln -sf "$(realpath -e /usr/share/zoneinfo/America/Sao_Paulo)" /etc/localtime
}
