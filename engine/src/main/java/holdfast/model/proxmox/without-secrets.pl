# requires: files
# Reduces files of the cluster to the parts that may leave a node.

# A corosync.conf without its secret: "key" may hold the members' common one. corosync allows spaces, tabs and the byte A0
# around a key, and a comment may hold an old one (exec/coroparse.c).
sub conf {
    my ($name, $file) = @_;
    return contents($name, $file, sub { join "\n", map { s/((?:^|[^A-Za-z0-9_])key[^A-Za-z0-9_]*:).*/$1 (not shown)/r } split /\n/, $_[0], -1 });
}

# Extracts the certificates of a file: a key stored with them never leaves the node.
sub certificates {
    my ($text) = @_;
    my ($printed, $inside) = ("", 0);
    for (split /\n/, $text) {
        $inside = /-----BEGIN CERTIFICATE-----/ if /-----BEGIN /;
        $printed .= "$_\n" if $inside;
        $inside = 0 if /-----END /;
    }
    return $printed;
}
