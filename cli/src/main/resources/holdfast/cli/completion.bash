# Bash completion for holdfast. The program itself supplies the candidates.
_holdfast() {
    local line=$COMP_LINE words=() answers=() word whole i
    # Rejoin words that bash split at = : or @ without a space.
    for ((i = 0; i <= COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if ((i > 0)) && [[ $line != [[:space:]]* ]]; then
            words[${#words[@]} - 1]+=$word
        else
            line=${line#"${line%%[![:space:]]*}"}
            words+=("$word")
        fi
        line=${line#"$word"}
    done
    whole=${words[${#words[@]} - 1]}
    mapfile -t answers < <("${words[0]/#\~/$HOME}" completion --candidates -- "${words[@]:1}" 2>/dev/null)
    COMPREPLY=()
    case ${answers[0]-} in
    files)
        compopt -o filenames
        mapfile -t COMPREPLY < <(compgen -f -- "$2")
        ;;
    directories)
        compopt -o filenames
        mapfile -t COMPREPLY < <(compgen -d -- "$2")
        ;;
    words)
        # Bash replaces only the text after the last word break.
        for word in "${answers[@]:1}"; do
            word=${word%%$'\t'*}
            COMPREPLY+=("${word#"${whole%"$2"}"}")
        done
        if ((${#COMPREPLY[@]} == 1)) && [[ ${COMPREPLY[0]} == *[=/] ]]; then compopt -o nospace; fi
        ;;
    esac
}
complete -F _holdfast holdfast
