# The tests of the health check that log in with a password, because a login with a key skips PAM's auth stack. The account
# exists only in a private mount namespace, which ends with the test.

discover_passwords() {
    command -v unshare >/dev/null || return 0
    # Proxmox VE's API has the modules of these tests. If one is missing, its test fails, and is reported as skipped.
    has_api() { [ -d /usr/share/perl5/PVE/API2 ]; }
    if has_api || perl -MAuthen::PAM -e 1 2>/dev/null; then printf '@password %s\n' sshd login; fi
    if command -v sudo >/dev/null; then echo '@password sudo'; fi
    if has_api; then echo '@password api'; fi
}

test_password() { # SERVICE
    # shellcheck disable=SC2154 # the text of this file, and the directory of health.sh
    timeout -k 2 40 unshare --mount --propagation private sh -c "$passwords_text
try_passwords \"\$@\"" sh "$1" "$work/.password-$1"
}

try_passwords() { # SERVICE DIRECTORY
    account="holdfast-verify"
    # It never appears in a command line.
    password=$(head -c 24 /dev/urandom | base64)
    add_account "$2" || return
    if ! reason=$(printf '%s\n' "$password" | authenticate "$1" 2>&1); then
        echo "the correct password was rejected: $(printf '%s\n' "$reason" | tail -n 1)"
        return 1
    fi
    if echo "wrong-$password" | authenticate "$1" >/dev/null 2>&1; then
        echo 'a wrong password was accepted'
        return 1
    fi
}

add_account() { # DIRECTORY
    mkdir "$1" && mount -t tmpfs -o mode=0755 tmpfs "$1" && cp -p /etc/passwd /etc/shadow "$1" || return
    uid=59999
    while getent passwd "$uid" >/dev/null; do uid=$((uid - 1)); done
    hash=$(printf '%s\n' "$password" | openssl passwd -6 -stdin) || return
    printf '%s:x:%s:65534::%s:/bin/sh\n' "$account" "$uid" "$1" | cat - /etc/passwd >"$1/passwd" &&
        printf '%s:%s:%s::::::\n' "$account" "$hash" "$(($(date +%s) / 86400))" | cat - /etc/shadow >"$1/shadow" &&
        mount --bind "$1/passwd" /etc/passwd && mount --bind "$1/shadow" /etc/shadow || return
    if [ -e /etc/sudoers ]; then
        cp -p /etc/sudoers "$1" &&
            printf '\nDefaults:%s !lecture, !mail_badpass, !mail_always, passwd_tries=1\n%s ALL=(root) PASSWD: /usr/bin/true\n' \
                "$account" "$account" >>"$1/sudoers" &&
            mount --bind "$1/sudoers" /etc/sudoers || return
    fi
    # Where pam_faillock and sudo keep records of an account.
    [ -d /run/faillock ] || mkdir -m 755 /run/faillock 2>/dev/null
    for records in /run/faillock /run/sudo $(sed -n 's/^[[:space:]]*dir[[:space:]]*=[[:space:]]*//p' /etc/security/faillock.conf 2>/dev/null); do
        if [ -d "$records" ]; then mount -t tmpfs -o mode=0755 tmpfs "$records" || return; fi
    done
}

# Reads the password. No remote address is given to PAM, so that fail2ban has none to ban.
authenticate() { # SERVICE
    # shellcheck disable=SC2154 # the text of api-login.pl is given
    case $1 in
    sudo) setpriv --reuid "$uid" --regid 65534 --clear-groups sudo -S -k -p '' /usr/bin/true ;;
    api) perl -e "$api_login_text" "$account" ;;
    *)
        perl -MAuthen::PAM -e 'chomp(my $password = <STDIN>);
            my $pam = Authen::PAM->new(@ARGV, sub { ((PAM_SUCCESS(), $password) x (@_ / 2), PAM_SUCCESS()) });
            ref $pam or die "PAM did not start\n";
            $pam->pam_set_item(PAM_TTY(), "holdfast");
            my $error = $pam->pam_authenticate(0) || $pam->pam_acct_mgmt(0);
            die $pam->pam_strerror($error), "\n" if $error' "$1" "$account"
        ;;
    esac
}
