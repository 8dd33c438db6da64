#compdef holdfast
# Zsh completion for holdfast. The program itself supplies the candidates.
_holdfast() {
    local -a answers plain open
    local answer word kind
    answers=("${(@f)$("${(Q)~words[1]}" completion --candidates -- "${(Q@)words[2,CURRENT]}" 2>/dev/null)}")
    kind=$answers[1]
    case $kind in
    files) _files ;;
    directories) _files -/ ;;
    words)
        for answer in "${(@)answers[2,-1]}"; do
            word=${answer%%$'\t'*}
            answer=${word//:/\\:}:${answer#*$'\t'}
            if [[ $word == *[=/] ]]; then open+=("$answer"); else plain+=("$answer"); fi
        done
        (( $#open )) && _describe -t words holdfast open -S ''
        (( $#plain )) && _describe -t words holdfast plain
        ;;
    esac
}
# When autoloaded from fpath, this is the function's first call. When sourced, only register it.
if [[ ${funcstack[1]-} == _holdfast ]]; then
    _holdfast "$@"
else
    (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
    compdef _holdfast holdfast
fi
