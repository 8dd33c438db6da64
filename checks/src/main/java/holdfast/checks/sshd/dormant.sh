# Prints the settings of other drop-in files that take effect when their Include moves to the top of sshd_config.
# Those of holdfast's files count only if they would override a stricter line of sshd_config.
# Given: $own (the keywords of holdfast's drop-in, which precedes them), $included (the line of an unconditional Include,
# or 0).
# shellcheck disable=SC2154
for file in /etc/ssh/sshd_config.d/*.conf; do
    case $file in */0[01]-holdfast-*) hardens=1 ;; *) hardens=0 ;; esac
    [ -f "$file" ] || continue
    awk -v own=" $own " -v included="$included" -v hardens="$hardens" '
        function rank(login) { return login == "no" ? 0 : login ~ /^forced/ ? 1 : login == "yes" ? 3 : 2 }
        function may_loosen(now, then) {
            if (keyword == "permitrootlogin") return rank(now) < rank(then)
            if (keyword ~ /^(ciphers|macs)$|algorithms$/) return now != then && now !~ /^[+^]/
            return now + 0 > 0 && now + 0 < then + 0
        }
        { sub(/^[ \t]+/, ""); split($0, word, /[ \t=]+/); keyword = tolower(word[1]); value = tolower(substr($0, length(keyword) + 1)); gsub(/[ \t=]+/, "", value) }
        /^(#|$)/ { next }
        NR == FNR { if (keyword == "match") block = 1; if (!block && !(keyword in main) && (!included || FNR < included)) main[keyword] = value; next }
        index(own, " " keyword " ") { next }
        hardens && keyword == "match" { exit }
        hardens { if ((keyword in main) && may_loosen(main[keyword], value)) print word[1] " in " FILENAME ":" FNR; next }
        (keyword in main) ? main[keyword] != value : !included { print word[1] " in " FILENAME ":" FNR }
    ' /etc/ssh/sshd_config "$file" || exit
done
