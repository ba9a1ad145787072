# shellcheck shell=bash
# Turns the output of Ninja into the progress of a build.

# Sets `steps_done` and `steps` if the line is a step. What Ninja does before the build has a count of its own.
note_step() {
  [[ $1 =~ ^\[([0-9]+)/([0-9]+)\]\  && $1 != *'] Re-'* ]] || return 0
  steps_done=${BASH_REMATCH[1]} steps=${BASH_REMATCH[2]}
}

print_progress() { printf '%d of %d steps done after %d:%02d' "$steps_done" "$steps" $(($1 / 60)) $(($1 % 60)); }

# On a terminal: one line, whose clock also runs during a long step. Otherwise: a line for each quarter.
show_progress() {
  local line code steps_done=0 steps=0 quarter=0 began=$SECONDS
  while true; do
    code=0
    IFS= read -r -t 1 line || code=$?
    ((code == 0 || code > 128)) || break
    note_step "$line"
    ((steps > 0)) || continue
    if [[ -t 1 ]]; then
      printf '\r%s\e[K' "$(print_progress $((SECONDS - began)))"
    elif ((steps_done * 4 / steps > quarter)); then
      quarter=$((steps_done * 4 / steps))
      printf '%s\n' "$(print_progress $((SECONDS - began)))"
    fi
  done
  if [[ -t 1 ]] && ((steps > 0)); then echo; fi
}
