# Restores FILE from its backup on the node, in COPY: private keys never leave the node.
if [ -s "$COPY/after" ] && [ -e "$FILE" ] && [ "$(sha256sum <"$FILE" | cut -d ' ' -f 1)" != "$(cat "$COPY/after")" ]; then echo "$FILE has been modified since the run and will not be overwritten"; exit 1; fi
if [ -e "$COPY/absent" ]; then
    rm -f -- "$FILE"
else
    [ -e "$COPY/content" ] || { echo "the backup of $FILE on the node is missing"; exit 1; }
    t=${FILE%/*}/.holdfast-undo.tmp
    case $FILE in
        /etc/pve/*) cat -- "$COPY/content" >"$t" ;;
        *) cp -p -- "$COPY/content" "$t" ;;
    esac && mv -T -- "$t" "$FILE" && cmp -s -- "$COPY/content" "$FILE" || { rm -f -- "$t"; exit 1; }
fi
