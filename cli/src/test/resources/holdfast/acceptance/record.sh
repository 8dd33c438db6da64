# The record of a scenario on a node. The caller appends a call of one function.
#
#   start            the node's state before the scenario
#   guests           the VMIDs that the scenario has used
#   steps/N/undo     reverses one change, and is safe to run again
#   steps/N/paths    the files and directories that it restores; steps/N/files has those that existed
set -eu
RECORD=/var/lib/holdfast-acceptance

# A step counts only when it is complete.
begin_step() {
    step=$RECORD/new
    rm -rf "$step"
    mkdir -p "$step/files" "$RECORD/steps"
    chmod 700 "$RECORD"
}
end_step() {
    mv "$step" "$RECORD/steps/$1"
    sync -f "$RECORD"
}

# add_command NUMBER SCRIPT
add_command() {
    begin_step
    printf 'set -e\n%s\n' "$2" >"$step/undo"
    end_step "$1"
}

# add_files NUMBER SCRIPT PATH...
add_files() {
    number=$1
    begin_step
    printf '%s\n' "$2" >"$step/undo"
    shift 2
    for path; do
        echo "$path" >>"$step/paths"
        if [ -e "$path" ]; then
            mkdir -p "$step/files${path%/*}"
            cp -a "$path" "$step/files$path"
        fi
    done
    end_step "$number"
}

steps() { if [ -d "$RECORD/steps" ]; then ls "$RECORD/steps"; fi; }

undo() {
    sh "$RECORD/steps/$1/undo"
    rm -r "$RECORD/steps/$1"
}
