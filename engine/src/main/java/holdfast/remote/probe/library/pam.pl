# requires: lines
# Reads the files of PAM services.

# The rules of one file, each as line, type, control, module and arguments (pam.conf(5)).
sub pam_rules {
    my ($file) = @_;
    my @rules;
    my @lines = grep { $_->[1] =~ /\S/ } map { [$_->[0], $_->[1] =~ s/#.*/ #/r] } grep { $_->[1] !~ /^\s*#/ } numbered_lines($file);
    for my $line (continued(@lines)) {
        my ($type, @words) = $line->[1] =~ s/#\z//r =~ /(\[(?:\\\]|[^\]])*\]|\S+)/g or next;
        $type = lc $type =~ s/^-//r;
        unshift @words, "include" if $type eq "\@include";
        my ($control, $module, @arguments) = @words;
        push @rules, [$line->[0], $type, lc($control // "") =~ s/\s+/ /gr, $module // "", map { s/^\[(.*)\]\z/$1/r } @arguments];
    }
    return @rules;
}

sub pam_file {
    my ($name) = @_;
    my ($file) = grep { -e } $name =~ m{^/} ? $name : ("/etc/pam.d/$name", "/usr/lib/pam.d/$name");
    return $file;
}

sub is_pam_rule {
    my ($type, $control, $module) = @_;
    return $module ne "" && $type =~ /^(?:auth|account|password|session|\@include)\z/
        && ($control =~ /^\[.*\]\z/ || grep { $_ eq $control } qw(required requisite sufficient optional include substack));
}
