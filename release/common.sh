# shellcheck shell=sh
# Functions for the release scripts, which run in the root of the checkout.
fail() {
    printf 'release: %s\nSee release/README.md\n' "$1" >&2
    exit 1
}

# Prints the comment at the top of the script.
usage() {
    sed -n '2,/^[^#]/s/^# \{0,1\}//p' "release/${0##*/}" >&2
    exit 2
}

# Arguments: a program and its Debian package.
require() {
    command -v "$1" >/dev/null || fail "$1 is not installed. On Debian, run: apt install $2"
}

# The packages bundle the JDK that builds them. Before 25.0.4, a virtual thread can hang (JDK-8373120), and with it a scan.
require_current_java() {
    oldest=25.0.4
    jdk=$(.mvn/find-jdk) || exit 1
    java=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release")
    printf '%s\n' "$oldest" "$java" | sort -C -V ||
        fail "cannot bundle Java $java from $jdk: scans can hang before Java $oldest. Install the latest update, and set JAVA_HOME to it."
}

# Lists the recorded probe output that the current script did not print on Proxmox VE, as "PROBE in RECORDING: MARK".
marked_output() {
    marks='carried over|container lab'
    for file in cli/src/test/resources/recordings/*.json; do
        sed -En "s/^ {1,2}\"([^\"]+)\" : \"($marks).*/\\1 in $(basename "$file" .json): \\2/p" "$file" || return
    done
    for file in cli/src/test/resources/facts/*/origins.txt; do
        sed -En "s/^([^ ]+) [^ ]+ ($marks).*/\\1 in $(basename "${file%/*}"): \\2/p" "$file" || return
    done
}

# Never prompts, so that a key with a passphrase fails here as it does in the workflow.
sign() {
    gpg --batch --quiet --pinentry-mode error --digest-algo SHA512 --armor "$@"
}

# Imports SIGNING_KEY into a temporary keyring, and verifies that it can sign.
import_key() {
    [ -n "${SIGNING_KEY:-}" ] ||
        fail "cannot sign the release: SIGNING_KEY is not set. Create a signing key and add it as a secret of that name."
    require gpg gnupg
    GNUPGHOME=$(mktemp -d)
    export GNUPGHOME
    trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM
    { printf '%s\n' "$SIGNING_KEY" | gpg --batch --quiet --import && sign --detach-sign </dev/null >/dev/null; } ||
        fail "cannot sign the release: gpg rejected SIGNING_KEY. Set it to a private key that has no passphrase and has not expired."
}
