# Counts the requests of a token and its successors. Requires ROWS, lines, SPELLED, and the environment variable family.
date '+now%t%s'
# POSIX awk has no date functions, so compute Gregorian days since 1970, with years that start in March.
# shellcheck disable=SC2154
lines | LC_ALL=C awk -v most="$ROWS" "$SPELLED"'
function days(y, m, d,    c) { if (m <= 2) { y--; m += 12 } c = int(y / 100); return 365 * y + int(y / 4) - c + int(c / 4) + int((153 * (m - 3) + 2) / 5) + d - 719469 }
/^!failed$/ { bad = 1; next }
{ if (!match($0, /^[0-9a-fA-F:.]+ - [^ ]+![A-Za-z0-9._-]+ \[[0-9][0-9]\/[0-9][0-9]\/[0-9][0-9][0-9][0-9]:[0-9][0-9]:[0-9][0-9]:[0-9][0-9] [-+][0-9][0-9][0-9][0-9]\] "/)) next
  s = $(NF-1); if (s == 401 || s == 403) next
  name = $3; sub(/^.*!/, "", name)
  base = substr(name, 1, length(ENVIRON["family"])); rest = substr(name, length(ENVIRON["family"]) + 1)
  if (base != ENVIRON["family"] || (rest != "" && rest !~ /^-r[0-9]+$/)) next
  a = $1; sub(/^::[fF][fF][fF][fF]:/, "", a)
  zone = (substr($5, 2, 2) * 60 + substr($5, 4, 2)) * 60; if ($5 ~ /^-/) zone = -zone
  t = days(substr($4, 8, 4) + 0, substr($4, 5, 2) + 0, substr($4, 2, 2) + 0) * 86400 + substr($4, 13, 2) * 3600 + substr($4, 16, 2) * 60 + substr($4, 19, 2) - zone
  r = $6 " " $7; sub(/[?].*/, "", r); gsub(/UPID:[^\/]*/, "*", r); gsub(/[0-9]+/, "*", r); gsub(/[^A-Za-z0-9 \/*._-]/, "", r)
  k = $3 "\t" a "\t" substr(r, 1, 200)
  if (!(k in n)) { if (rows >= most) { cut = 1; next } rows++; first[k] = last[k] = t }
  n[k]++
  if (t - last[k] > gap[k]) gap[k] = t - last[k]
  if (t > last[k]) last[k] = t
  if (t < first[k]) first[k] = t }
END { for (k in n) printf "call\t%s\t%d\t%d\t%d\t%d\n", spelled(k), n[k], first[k], last[k], gap[k]
  if (cut) print "cut"
  if (bad) print "bad"
  print "end" }'
