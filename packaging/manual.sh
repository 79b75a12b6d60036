#!/bin/bash
# manual.sh PROGRAM FOLDER COMMAND...: manual pages of commands and of theirs, made of what --help says; "-" is the program itself.
set -euo pipefail
program=$1 folder=$2
shift 2
PATH=$(dirname "$program"):$PATH
version=$(dwcp --version | cut -d' ' -f1,2)

# page COMMAND...: that of `dwcp COMMAND...`, and one for each command that it has
page() {
  local name help about command
  name=$(tr ' ' - <<<"dwcp $*")
  name=${name%-}
  help=$(dwcp "$@" --help)
  about=${help%%$'\n'*}
  help2man --no-info --name "${about%.}" --version-string "$version" "dwcp $*" |
    sed "s/^\.TH DWCP /.TH ${name^^} /; s/^dwcp \\\\- /${name//-/\\\\-} \\\\- /" | gzip -9n >"$folder/$name.1.gz"
  [[ $# -gt 0 ]] || return 0
  sed -n '/^Subcommands:$/,/^[A-Z]/s/^  \([a-z][a-z-]*\) .*/\1/p' <<<"$help" | while read -r command; do
    page "$@" "$command"
  done
}

rm -rf "$folder"
mkdir -p "$folder"
for command in "$@"; do
  if [[ $command == - ]]; then page; else page "$command"; fi
done
