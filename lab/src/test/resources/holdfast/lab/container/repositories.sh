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

# The sources of a new installation. A proxy on the loopback interface serves the public repositories, and refuses HTTPS.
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
        printf 'Types: deb\nURIs: https://enterprise.proxmox.com/debian/%s\nSuites: %s\nComponents: %s\n\n' \
            pve "$SUITE" pve-enterprise ceph-squid "$SUITE" enterprise >pve-enterprise.sources
        cp /usr/share/keyrings/debian-archive-keyring.gpg /usr/share/keyrings/proxmox-archive-keyring.gpg
    fi
    printf 'Acquire::%s;\n' 'http::Proxy "http://127.0.0.1:3142"' 'https::Proxy "http://127.0.0.1:3142"' \
        'AllowInsecureRepositories true' 'Retries 0' >/etc/apt/apt.conf.d/70lab
    cat >"$R/proxy" <<'PERL'
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:3142", Listen => 9, ReuseAddr => 1) or die $!;
exit if fork;
while (my $client = $server->accept) {
    my ($path) = do { local $/ = "\r\n\r\n"; <$client> } =~ m{^GET http://(\S+)};
    my $body = $path && open(my $file, "<", "$ARGV[0]/$path") ? `cat $ARGV[0]/$path` : undef;
    printf $client "HTTP/1.1 %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s",
        defined $body ? "200 OK" : $path ? "404 Not Found" : "403 Forbidden", length $body, $body;
}
PERL
    systemd-run -q --collect --unit lab-repositories -p Type=forking perl "$R/proxy" "$R"
}
