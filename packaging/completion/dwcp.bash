# shellcheck shell=bash disable=SC2207
# Completion of dwcp for bash: commands and options are those that the program itself tells.
_dwcp_commands() { sed -n '/^Subcommands:$/,/^[A-Z]/s/^  \([a-z][a-z-]*\) .*/\1/p'; }

_dwcp() {
  local word=${COMP_WORDS[COMP_CWORD]} given known=() help
  help=$(dwcp --help 2>/dev/null)
  for given in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    _dwcp_commands <<<"$help" | grep -qxF -- "$given" || break
    known+=("$given")
    help=$(dwcp "${known[@]}" --help 2>/dev/null)
  done
  if [[ $word == -* ]]; then
    [[ $help != *"Arguments and options: "* ]] || help=$(dwcp "${known[0]}" --help) # an action has those of its command
    COMPREPLY=($(compgen -W "$(sed -nE 's/^ +(-[A-Za-z],)?(--[a-z][a-z-]*).*/\2/p' <<<"$help")" -- "$word"))
  elif ((${#known[@]} == COMP_CWORD - 1)); then
    COMPREPLY=($(compgen -W "$(_dwcp_commands <<<"$help")" -- "$word"))
  fi # where nothing fits, bash completes file names
}
complete -o default -F _dwcp dwcp
