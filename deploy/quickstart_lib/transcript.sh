# shellcheck shell=bash
# Runs a command of the demonstration, prints it as a user would type it, and checks its answer.

command_line= # the last command, and what it answered
answer=
hidden=false # whether the present step is one that only --tour prints

quoted() {
  local argument line='$'
  for argument in "$@"; do
    if [[ $argument =~ ^[A-Za-z0-9_./:,=%@-]+$ ]]; then line+=" $argument"; else line+=" '$argument'"; fi
  done
  printf '%s' "$line"
}

# Ends the run. A step that was not printed shows its last command and answer now.
wrong() {
  if $hidden; then printf '\n%s\n%s\n' "$command_line" "$answer" >&2; fi
  fail "$@"
}

# transcribe <the command as shown> <the command as run>...
transcribe() {
  local code=0
  command_line=$1
  shift
  printf '%s\n' "$command_line"
  answer=$("$@" 2>&1) || code=$?
  printf '%s\n' "$answer"
  ((code == 0)) || wrong "that command failed"
}

expect() { [[ $answer == *"$1"* ]] || wrong "expected an answer with '$1'"; }

# without_output <step>: runs a step with all its checks, and prints nothing unless one fails.
without_output() {
  local hidden=true
  "$@" >/dev/null
}
