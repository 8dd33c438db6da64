# Fish completion for holdfast. The program itself supplies the candidates.
function __holdfast_candidates
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l answers ($words[1] completion --candidates -- $words[2..-1] "$current" 2>/dev/null)
    switch "$answers[1]"
        case files
            __fish_complete_path "$current"
        case directories
            __fish_complete_directories "$current" ''
        case words
            printf '%s\n' $answers[2..-1]
    end
end
complete -c holdfast -f -a '(__holdfast_candidates)'
