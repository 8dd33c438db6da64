# requires: ssh-config ./config-files
# Finds and reduces the configuration of sshd.

# Returns the main file, the drop-ins, and every file that one of them includes.
sub sshd_files {
    my %found;
    for my $path (grep { -f } "/etc/ssh/sshd_config", grep { /\.conf\z/ } inside("/etc/ssh/sshd_config.d")) {
        $found{ $_->{file} } = 1 for $found{$path} ? () : sshd_config_lines($path);
    }
    my @paths = sort keys %found;
    return @paths;
}

# ConfigKeys recognizes a file in another place by this prefix.
sub sshd_item { my ($path) = @_; return $path =~ m{^/etc/ssh/sshd_config(?:\.d/[^/]*\.conf)?\z} ? $path : "/etc/ssh/Include$path" }

# Commands and environment variables can contain secrets, so only numbers, switches and the values of these keywords are text.
sub sshd_line {
    my ($line) = @_;
    my $plain = join "|", qw{listenaddress match include (?:allow|deny)(?:users|groups) permitrootlogin authenticationmethods ciphers macs},
        qw{\w+algorithms authorized(?:keys|principals)file trustedusercakeys hostkey loglevel permit(?:open|listen)};
    my ($keyword, $value) = $line =~ /^([a-z][a-z0-9]{1,39})(?: ?= ?| )(.+)\z/i or return hidden($line);
    return "$keyword " . ($keyword =~ /^(?:$plain)\z/i || $value =~ /^(?:yes|no|none|[\d:]{1,12}[smh]?)\z/i ? $value =~ s/ #.*/" " . hidden($line)/er : hidden($value));
}

sub sshd_lines { my ($text) = @_; return map { sshd_line($_) } grep { !/^#/ } lines($text) }
