# shellcheck shell=bash
# Shows that long steps are going on, for deploy/quickstart and tests/run.

silence_seconds_max=50

as_minutes() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }
still_working() { echo "still working after $(as_minutes "$SECONDS")"; }

# reporting <function> <command>...: runs the command, and calls the function at intervals until it has ended.
reporting() {
  {
    # Nothing is written to this pipe. It closes when the command has ended, whatever that has left running.
    { "${@:2}" >&3 3>&- || exit; } | until read -r -t "$silence_seconds_max" || (($? <= 128)); do "$1"; done
    return "${PIPESTATUS[0]}"
  } 3>&1
}

# Sets `steps_done` and `steps` if the line is a step. What Ninja does before the build has a count of its own.
note_step() {
  [[ $1 =~ ^\[([0-9]+)/([0-9]+)\]\  && $1 != *'] Re-'* ]] || return 0
  steps_done=${BASH_REMATCH[1]} steps=${BASH_REMATCH[2]}
}

print_progress() { printf '%d of %d steps done after %s' "$steps_done" "$steps" "$(as_minutes "$1")"; }

# Turns the output of Ninja into the progress of a build. A terminal gets one line, whose clock also runs during a long
# step. A log gets a line for each quarter, and one after each silence.
show_progress() {
  local line code steps_done=0 steps=0 quarter=0 began=$SECONDS shown=$SECONDS
  while true; do
    code=0
    IFS= read -r -t 1 line || code=$?
    ((code == 0 || code > 128)) || break
    note_step "$line"
    ((steps > 0)) || continue
    if [[ -t 1 ]]; then
      printf '\r%s\e[K' "$(print_progress $((SECONDS - began)))"
    elif ((steps_done * 4 / steps > quarter || SECONDS - shown >= silence_seconds_max)); then
      quarter=$((steps_done * 4 / steps)) shown=$SECONDS
      printf '%s\n' "$(print_progress $((SECONDS - began)))"
    fi
  done
  if [[ -t 1 ]] && ((steps > 0)); then echo; fi
}
