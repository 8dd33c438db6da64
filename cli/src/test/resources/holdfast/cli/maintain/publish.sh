# A real apt repository on a test node.
set -eu
R=/usr/local/share/lab-updates

# publish NAME VERSION [CONTROL-LINE [POSTINST]]: makes this the only package in the repository. It has one configuration file.
publish() {
    rm -rf "$R"
    mkdir -p "$R/build/DEBIAN" "$R/build/etc"
    cd "$R"
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: lab\nDescription: lab\n%s\n' "$1" "$2" "${3:-Priority: optional}" >build/DEBIAN/control
    printf '#!/bin/sh\n%s\n' "${4:-}" >build/DEBIAN/postinst
    chmod 0755 build/DEBIAN/postinst
    echo "$2" >"build/etc/$1.conf"
    echo "/etc/$1.conf" >build/DEBIAN/conffiles
    dpkg-deb -Znone --build build "$1.deb" >/dev/null
    { cat build/DEBIAN/control && printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n' "$1" "$(wc -c <"$1.deb")" "$(sha256sum <"$1.deb" | cut -c 1-64)"; } >Packages
    rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
    echo "deb [trusted=yes] file:$R ./" >/etc/apt/sources.list.d/updates.list
}

# Installs version 1 of the package "example", and changes its configuration file.
install_example() {
    publish example 1
    dpkg -i "$R/example.deb" >/dev/null
    echo modified >/etc/example.conf
}
