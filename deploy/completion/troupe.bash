# Completion of troupe, trouped and troupe-recover for bash. It reads `--help` of the program, so it has no list of
# commands and options that could be out of date.

# Prints what the help text on standard input offers under headings that end in "Options" or "commands", one name a line.
__troupe_names() {
  awk -v section="$1:" '
    /^[^ ]/ { inside = $0 ~ section "$"; next }
    inside && /^  [^ ]/ { count = split($1, names, ","); for (i = 1; i <= count; i++) print names[i] }'
}

_troupe() {
  local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]} word help choices
  COMPREPLY=()
  # bash separates the words of --option=value.
  [[ $current == = ]] && current=
  [[ $previous == = ]] && previous=${COMP_WORDS[COMP_CWORD - 2]}

  local -a command=("${COMP_WORDS[0]}")
  help=$("${command[@]}" --help 2>/dev/null) || return
  local everywhere=$help
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    grep --quiet --line-regexp --fixed-strings -e "$word" < <(__troupe_names commands <<<"$help") || continue
    command+=("$word")
    help=$("${command[@]}" --help 2>/dev/null) || return
  done
  # A command with a --version is a program of its own, without the options of every command.
  if ((${#command[@]} == 1)) || [[ $help == *$'\n  --version '* ]]; then everywhere=; fi

  if [[ $previous == --* ]]; then # an option that lists its values, such as "--mode TEXT:{text,semantic,hybrid}"
    choices=$(sed -n -E "s/^  ([^ ]*,)?$previous [^ ]*\{([^}]*)\}.*/\2/p" <<<"$help"$'\n'"$everywhere")
    [[ -n $choices ]] && mapfile -t COMPREPLY < <(compgen -W "${choices//,/ }" -- "$current") && return
  fi
  if [[ $current == -* ]]; then
    choices=$(__troupe_names Options <<<"$help"$'\n'"$everywhere")
  else
    choices=$(__troupe_names commands <<<"$help")
  fi
  mapfile -t COMPREPLY < <(compgen -W "$choices" -- "$current" | sort --unique)
}

# "default": file names where there is nothing else to offer.
complete -o default -F _troupe troupe trouped troupe-recover
