# requires: sections files directories programs units
# Reads the notification targets, determines which of them receive each kind of error, finds failed deliveries, and
# counts old mail in the queue of Postfix.
# Addresses, URLs, headers, rules, comments and the contents of mail stay on the node.
-l "/etc/pve/local" or give_up("/etc/pve is not mounted");
my $node = readlink("/etc/pve/local") =~ s{.*/}{}r;
# Returns the source of a module that every node has.
sub module_source {
    my ($name) = @_;
    return slurp("/usr/share/perl5/$name") // give_up("/usr/share/perl5/$name could not be read: $!; reinstall the package that provides it");
}
# This module sends all notifications. It names the parser, and uses a queue if the release has a worker.
my $sender = module_source("PVE/Notify.pm");
my $has_worker = $sender =~ /::enqueue[(]/;
my %address = map { $_->[1] => $_->[6] } grep { ($_->[6] // "") =~ /\S/ && $_->[6] !~ /[.]invalid$/ }
    map { [split /:/] } needed("/etc/pve/user.cfg") =~ /^(user:[^:\n]+.*)/mg;

sub recipient { my ($user) = @_; return $address{$user} ? "recipient" : () }
sub addresses {
    my ($key, $value) = @_;
    my @words = split /[\s,;]+/, $value;
    return $key eq "mailto" ? @words : $key eq "mailto-user" ? map { $address{$_} // () } @words : ();
}
sub setting {
    my ($key, $value) = @_;
    return "recipient" if $key eq "mailto";
    return map { recipient($_) } split /[\s,;]+/, $value if $key eq "mailto-user";
    return $value =~ /^(?:1|true|yes|on)$/i ? $key : () if $key eq "disable" || $key eq "invert-match";
    return map { "target=$_" } $value =~ /([\w.-]+)/g if $key eq "target";
    return $value eq "any" ? "any" : () if $key eq "mode";
    return;
}

# Each rule becomes a function of an error's fields and its minute of the week. The result changes only at these minutes of a day.
my %boundary = (0 => 1);
my @days = qw(mon tue wed thu fri sat sun);
my %day = map { $days[$_] => $_ } 0 .. $#days;
sub calendar {
    my ($value) = @_;
    my ($names, @time) = lc($value) =~ /^([a-z.,]+\s+)?(\d+)(?::(\d+))?\s*-\s*(\d+)(?::(\d+))?$/ or return;
    my %on;
    for my $range (split /,/, $names // "mon..sun") {
        my @ends = map { $day{substr $_, 0, 3} // return } $range =~ /([a-z]+)/g or return;
        $on{($ends[0] + $_) % 7} = 1 for 0 .. ($ends[-1] - $ends[0]) % 7;
    }
    my ($start, $end) = map { 60 * $time[$_] + ($time[$_ + 1] // 0) } 0, 2;
    return if $end < $start;
    # 23:59 usually means the end of the day.
    $end = 1440 if $end == 1439;
    $boundary{$_ % 1440} = 1 for $start, $end;
    return sub { $on{int($_[1] / 1440)} && $_[1] % 1440 >= $start && $_[1] % 1440 < $end };
}
sub exact {
    my ($field, @values) = @_;
    return sub { my $value = $_[0]{$field}; defined $value && scalar grep { $_ eq $value } @values };
}
sub regex {
    my ($field, $source) = @_;
    # Proxmox VE uses Rust's syntax, which differs from Perl's in special groups, rare escapes and operations on classes.
    return if $source =~ s/\\(?:[dDsSwWbAz]|[^\w<>])|\[:\w+:\]/x/gr =~ /\\|\([?*](?!i?[:)])|\[[^\]]*(?:\[|&&|--|~~)/;
    my $pattern = eval { qr/$source/ } or return;
    return sub { defined $_[0]{$field} && scalar $_[0]{$field} =~ $pattern };
}
sub rule {
    my ($key, $value) = @_;
    return sub { scalar $value =~ /\berror\b/ } if $key eq "match-severity";
    return calendar($value) if $key eq "match-calendar";
    my ($kind, $field, $wanted) = "$key $value" =~ /^match-field (exact|regex):([\w.-]+)=(.*)/ or return;
    return $kind eq "regex" ? regex($field, $wanted) : exact($field, split /\s*,\s*/, $wanted);
}

# Proxmox VE stores an expression as JSON without whitespace and with a fixed order of keys. Only that form is recognized.
my $string = qr/"(?:[^"\\]|\\["\\])*"/;
my $severity = qr/"(?:info|notice|warning|error|unknown)"/;
sub strings { my ($json) = @_; return map { substr($_, 1, -1) =~ s/\\(.)/$1/gr } $json =~ /$string/g }
sub condition {
    my ($json) = @_;
    my (undef, undef, @values) = strings($json);
    return rule("match-severity", "@values") if $json =~ /^"severity","severities":\[$severity(?:,$severity)*\]$/;
    return calendar(@values) if $json =~ /^"calendar","schedule":$string$/;
    my ($field, undef, @wanted) = @values;
    return regex($field, @wanted) if $json =~ /^"field","field":$string,"regex":$string$/;
    return exact($field, @wanted) if $json =~ /^"field","field":$string,"values":\[$string(?:,$string)*\]$/;
    return;
}
# Removes one expression from the start of the referenced text, and returns it as a rule.
sub expression {
    my ($text) = @_;
    return sub { 1 } if ${$text} =~ s/^\{"constant":true\}//;
    return sub { 0 } if ${$text} =~ s/^\{"constant":false\}//;
    if (${$text} =~ s/^\{"match":\{"type":((?:$string|[^"}])*)\}\}//) { return condition("$1") }
    my $kind = ${$text} =~ s/^\{"(?|(not)":|(all|any|one)-of":\[)// ? $1 : return;
    my @parts;
    do { push @parts, expression($text) // return } while ($kind ne "not" && ${$text} =~ s/^,//);
    ($kind eq "not" ? ${$text} =~ s/^\}// : ${$text} =~ s/^\]\}//) or return;
    return sub {
        my @error = @_;
        my $held = grep { $_->(@error) } @parts;
        return {all => $held == @parts, any => $held > 0, one => $held == 1, not => $held == 0}->{$kind};
    };
}

# The built-in entries apply unless the file has one of the same name.
my %entry = ("mail-to-root" => ["sendmail", recipient('root@pam')], "default-matcher" => ["matcher", "target=mail-to-root"]);
my %recipients = ("mail-to-root" => [addresses("mailto-user", 'root@pam')]);
my (%rules, %expressions);
sub configure {
    my ($current, $number, @invalid);
    for my $line (split /\n/, needed("/etc/pve/notifications.cfg")) {
        $number++;
        next if $line =~ /^\s*(?:#|$)/;
        if ($line =~ /^([a-z]+):\s*([\w.-]+)\s*$/) { $current = "$2"; $entry{$current} = ["$1"]; $recipients{$current} = []; next }
        my ($key, $value) = defined $current ? $line =~ /^\s+([\w-]+)\s*(.*?)\s*$/ : ();
        if (!defined $key) { push @invalid, "line $number of notifications.cfg is invalid\n"; next }
        push @{$entry{$current}}, setting($key, $value);
        push @{$recipients{$current}}, addresses($key, $value);
        if ($key eq "expression") { $expressions{$current} .= $value; next }
        next if $key !~ /^(?:match-|expression)/;
        my $rule = rule($key, $value);
        if ($rule) { push @{$rules{$current}}, $rule } else { push @{$entry{$current}}, "unevaluated" }
    }
    return @invalid;
}
# An expression overrides the other rules of its matcher.
sub apply_expressions {
    # A member that has not been upgraded rejects the entire file. Its API does not have the parameter.
    my $api = module_source("PVE/API2/Cluster/Notifications.pm");
    give_up("notifications.cfg has a matcher expression, which this version of Proxmox VE cannot read: upgrade the node")
        if $api =~ /match-severity/ && $api !~ /expression/;
    while (my ($name, $text) = each %expressions) {
        my $rule = expression(\$text);
        $entry{$name} = [grep { $_ ne "invert-match" } @{$entry{$name}}];
        if ($rule && $text eq "") { $rules{$name} = [$rule] } else { push @{$entry{$name}}, "unevaluated" }
    }
    return;
}
my $private = needed("/etc/pve/priv/notifications.cfg");
# Returns where Proxmox VE's own parser rejects the files. Its message can quote a secret, and is never printed.
sub rejection {
    my $public = needed("/etc/pve/notifications.cfg");
    my ($parser) = $sender =~ /([\w:]+)->parse_config\b/ or give_up("PVE/Notify.pm names no notification parser that holdfast knows: update holdfast");
    my ($module) = grep { -e } map { "$_/" . $parser =~ s{::}{/}gr . ".pm" } "/usr/share/perl5", @INC;
    give_up("Proxmox VE's notification parser $parser is not installed: try pvesh get /cluster/notifications/matchers") if !$module;
    return if "$public$private" eq "";
    my ($text) = output(sub {
        # Severities and schedules are parsed only when the matchers are loaded.
        my $load = sub { my @files = @_; eval { require $module; $parser->parse_config(@files)->get_matchers(); 1 } or return; return 1 };
        $load->("", "") or return;
        my $file = !$load->($public, "") ? "notifications.cfg" : !$load->($public, $private) ? "priv/notifications.cfg" : "";
        syswrite STDOUT, "\nrejected=$file" . ($@ =~ /failed: line (\d+) - / ? ":$1" : "") . "\n";
    });
    my ($place) = $text =~ m{^rejected=((?:(?:priv/)?notifications[.]cfg(?::\d+)?)?)$}m
        or give_up("Proxmox VE's notification parser could not be run: try pvesh get /cluster/notifications/matchers");
    return $place;
}
# Returns the invalid lines, like configure.
sub load {
    if (my $rejected = rejection()) { section("rejected", $rejected); return }
    my @invalid = configure();
    apply_expressions() if %expressions;
    for my $name (grep { $entry{$_}[0] =~ /^(?:smtp|gotify|webhook)$/ } keys %entry) {
        push @{$entry{$name}}, "no-private" if $private !~ /^$entry{$name}[0]:[ \t]*\Q$name\E\s*$/m;
    }
    return @invalid;
}
my @errors = load();
section("entries", join "", @errors, map { "$_ @{$entry{$_}}\n" } sort keys %entry);

# A matcher without rules always matches, also if it is inverted.
sub targets {
    my ($name, @error) = @_;
    my %has = map { $_ => 1 } @{$entry{$name}};
    return if !$has{matcher} || $has{disable} || $has{unevaluated};
    my @all = @{$rules{$name} // []};
    my $held = grep { $_->(@error) } @all;
    return if @all && !(($has{any} ? $held : $held == @all) xor $has{"invert-match"});
    return map { /^target=(.*)/ } keys %has;
}
# Returns one row for each set of targets that an error reaches in the course of a week.
sub routes {
    my ($type, $job) = @_;
    my %rows;
    for my $minute (map { ($_, $_ + 1440, $_ + 2880, $_ + 4320, $_ + 5760, $_ + 7200, $_ + 8640) } keys %boundary) {
        my %targets = map { $_ => 1 } map { targets($_, {type => $type, hostname => $node, "job-id" => $job}, $minute) } keys %entry;
        $rows{join " ", $type, $job // "-", sort keys %targets} = 1;
    }
    my @sorted = sort keys %rows;
    return @sorted;
}
sub jobs {
    my ($file, $type) = @_;
    my @jobs = map { +{/^\s+([\w-]+)[ \t]*(.*?)[ \t]*$/mg, id => (split /[:\s]+/)[1]} } grep { /^$type:\s*\S/ } split /^(?=\S)/m, needed($file) =~ s/^#.*\n//mgr;
    return grep { ($_->{enabled} // 1) && ($_->{disable} // "0") eq "0" && ($_->{node} // $node) eq $node } @jobs;
}
# A backup job with the legacy mode, or with an address and no mode, bypasses the matchers.
my %default = needed("/etc/vzdump.conf") =~ /^([\w-]+):[ \t]*(.*?)[ \t]*$/mg;
# Proxmox VE ignores a mode that its release does not have, such as one that a newer member has written.
sub is_valid_mode {
    my ($mode) = @_;
    return 1 if $mode =~ /^(?:auto|legacy-sendmail|notification-system)$/;
    my ($modes) = module_source("PVE/VZDump/Common.pm") =~ /'notification-mode' => [{].*?enum => \[(.*?)\]/s;
    return !defined $modes || $modes =~ /'\Q$mode\E'/;
}
sub backup {
    my ($own) = @_;
    my %job = (%default, %{$own});
    my ($mode) = grep { is_valid_mode($_) } map { tr/'"//dr } map { $_->{"notification-mode"} // () } $own, \%default;
    $mode //= "auto";
    return join " ", "vzdump", $job{id} // "-", "(none)" if $mode eq "none";
    give_up("a backup job has a notification-mode that holdfast does not know: update holdfast")
        if $mode !~ /^(?:auto|legacy-sendmail|notification-system)$/;
    my $mails = ($job{mailto} // "") =~ /[^\s,;'"]/;
    return routes("vzdump", $job{id}) if $mode ne "legacy-sendmail" && !($mode eq "auto" && $mails);
    push @{$recipients{"(mailto)"}}, addresses("mailto", ($job{mailto} // "") =~ tr/'"//dr);
    return join " ", "vzdump", $job{id} // "-", $mails ? "(mailto)" : "(no-mailto)";
}
sub cron_jobs {
    my @jobs = map { +{/--([\w-]+)[ =](\S+)/g} } needed("/etc/pve/vzdump.cron") =~ /^[^#\n]*\svzdump (.*)/mg;
    return grep { ($_->{node} // $node) eq $node } @jobs;
}
# Without jobs, an error that has no job id is evaluated.
sub or_any { my @jobs = @_; return @jobs ? @jobs : {} }
section("routes", join "\n", routes("fencing"), (map { routes("replication", $_->{id}) } or_any(jobs("/etc/pve/replication.cfg", "local"))),
    map { backup($_) } or_any(jobs("/etc/pve/jobs.cfg", "vzdump"), cron_jobs()));

# Prints the worker's state, and how many notifications have waited for it for more than an hour.
sub worker {
    return if !$has_worker;
    my ($text, $failed) = show_units("LoadState,ActiveState", "pve-notify-worker.service");
    return section("worker", $text, $failed) if $failed;
    my ($unit) = unit_properties($text);
    section("worker", ($unit->{LoadState} // "") eq "not-found" ? "not-found" : $unit->{ActiveState});
    my $queue = "/var/lib/pve-manager/notifications/queue";
    my $names = read_directory($queue) // return;
    return section("waiting", scalar grep { /^notification-/ && !/[.]broken$/ && time - ((stat "$queue/$_")[9] // time) > 3600 } @$names);
}
worker();

my $spool = "/var/spool/postfix";
my ($master) = needed("$spool/pid/master.pid") =~ /(\d+)/;
my $postfix = installed("postfix");
section("mailer", !installed("sendmail") ? "missing" : $postfix && !($master && -e "/proc/$master") ? "stopped" : "present");

# A deferred file's modification time is that of the next attempt. Its first records have the time of arrival.
my ($stuck, $remaining, @pending) = (0, 1000, grep { $postfix && -d } "$spool/maildrop", "$spool/deferred");
while ($remaining > 0 && defined(my $directory = shift @pending)) {
    opendir(my $all, $directory) or give_up("$directory: $!");
    while ($remaining > 0 && defined(my $name = readdir $all)) {
        next if $name =~ /^[.]/;
        if (-d "$directory/$name") { push @pending, "$directory/$name"; next }
        open(my $in, "<:raw", "$directory/$name") or next;
        sysread($in, my $head, 200);
        close($in);
        $remaining--;
        $stuck++ if ($head // "") =~ /T.(\d{10})\b/s && time - $1 > 3600;
    }
}
section("queue", "$stuck " . ($remaining ? "complete" : "partial"));

# For each address, the status code of its latest delivery if that bounced, or else an empty string. An address counts
# both before and after Postfix has applied aliases.
sub latest_deliveries {
    # Any user can log as Postfix. Facility 2 is mail.
    my @senders = map { "_UID=$_" } 0, scalar(getpwnam "postfix") // ();
    my ($log, $failed) = output(qw(journalctl -q -a -r --no-pager -o cat --grep status= -n 5000 SYSLOG_FACILITY=2), @senders);
    # Status 1 without a message says that no line matches.
    give_up("the log of Postfix could not be read: journalctl ended with status $failed") if $failed > 1 || ($failed && $log ne "");
    my (%latest, %expired);
    for my $line (split /\n/, $log) {
        $expired{$1} = 1 if $line =~ /^(\w+): from=<[^>]*>, status=(?:force-)?expired/;
        my ($id, $to, $original) = $line =~ /^(\w+): to=<([^>]*)>, (?:orig_to=<([^>]*)>)?/ or next;
        my ($code, $status, $reason) = $line =~ /, dsn=(\d[.]\d+[.]\d+), status=(\w+) (.*)/ or next;
        my $has_bounced = $status eq "bounced" || ($status eq "deferred" && $expired{$id});
        next if !$has_bounced && ($status ne "sent" || $reason =~ /^[(]forwarded as /);
        $latest{lc $_} //= $has_bounced ? $code : "" for $to, $original // ();
    }
    return %latest;
}
sub bounces {
    my @mailed = grep { @{$recipients{$_}} && ($_ eq "(mailto)" || $entry{$_}[0] eq "sendmail") } keys %recipients;
    return if !@mailed || !$postfix;
    my %latest = latest_deliveries();
    my @rows;
    for my $name (sort @mailed) {
        my ($code) = grep { $_ } @latest{map { lc } @{$recipients{$name}}};
        push @rows, "$name $code" if $code;
    }
    return @rows;
}
# Without a worker, a task sends its notification itself. Returns when the latest backup task failed to notify each target.
sub task_failures {
    my ($task, $ended) = (needed("/var/log/pve/tasks/index") =~ m{^(UPID:[^\s/]+:vzdump:[^\s/]*) ([0-9A-F]{8}) }mg)[-2, -1];
    return if !defined $task;
    my $folder = substr((split /:/, $task)[4], -1);
    my @failed = needed("/var/log/pve/tasks/$folder/$task") =~ /^(?:ERROR: )?could not notify via target `([\w.-]+)`/mg;
    return map { $_ => hex $ended } grep { $entry{$_} && $entry{$_}[0] ne "sendmail" } @failed;
}
# Returns the deliveries that the journal has since then, the newest first, and journalctl's status if it failed.
sub logged_deliveries {
    my ($since, @matches) = @_;
    my ($log, $failed) = output(qw(journalctl -q -a -r --no-pager -o short-unix -n 1000 --grep), "notif(y|ied) via", "--since=\@$since", @matches);
    my @deliveries;
    for my $line (split /\n/, $log) {
        my ($time, $result, $rest) = $line =~ /^(\d+)[.]\d+ .*?\b(could not notify|notified) via (.*)/ or next;
        my ($target, $addresses, $reason) = $rest =~ /^(?:target `([\w.-]+)`|`([^`]+)`)(.*)/ or next;
        my %is_addressed = map { $_ => 1 } addresses("mailto", $addresses // "");
        next if !defined $target && !grep { $is_addressed{$_} } @{$recipients{"(mailto)"} // []};
        # The present configuration shows whether a target has recipients.
        next if $reason =~ /no recipients|one recipient/;
        push @deliveries, {time => $time, target => $target // "(mailto)", has_failed => $result ne "notified"};
    }
    return (\@deliveries, $failed == 1 && $log eq "" ? 0 : $failed);
}
# Returns when each target was last reached since then. That includes tests, which the API sends without the worker.
sub reached_since {
    my ($since) = @_;
    # The search can be long. Without its result, the failures still count.
    local $time_limit = 3;
    my ($deliveries) = logged_deliveries($since, "_UID=0", "_TRANSPORT=journal");
    return map { $_->{target} => $_->{time} } grep { !$_->{has_failed} } reverse @{$deliveries};
}
# The targets whose latest delivery failed, unless the targets have been edited since.
sub failed_targets {
    my ($edited) = sort { $b <=> $a } map { (stat)[9] // 0 } "/etc/pve/notifications.cfg", "/etc/pve/priv/notifications.cfg";
    my %failed_at = task_failures();
    if ($has_worker) {
        my ($deliveries, $failed) = logged_deliveries($edited, "--unit=pve-notify-worker.service");
        give_up("the log of pve-notify-worker.service could not be read: journalctl ended with status $failed") if $failed;
        $failed_at{$_->{target}} = $_->{has_failed} ? $_->{time} : undef for reverse @{$deliveries};
    }
    my @failed = grep { defined $failed_at{$_} && $failed_at{$_} >= $edited } sort keys %failed_at or return;
    my %reached_at = reached_since((sort { $a <=> $b } @failed_at{@failed})[0]);
    return map { "$_ error" } grep { ($reached_at{$_} // 0) <= $failed_at{$_} } @failed;
}
my @undelivered = (bounces(), failed_targets());
section("undelivered", join "\n", @undelivered) if @undelivered;
section("finished");
