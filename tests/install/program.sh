#!/bin/bash
# Installs the component `program` of the build folder $1 into an empty prefix: from any folder the program finds the suites, and they
# have all that their files name.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$1" --prefix "$work/prefix" --component program >"$work/install.log"
if find "$work/prefix/share" -name '*.[ch]pp' -o -name CMakeLists.txt -o -type d -empty | grep .; then
  echo "sources or empty folders were installed (above)" >&2
  exit 1
fi
mkdir "$work/elsewhere"
cd "$work/elsewhere"
PATH=$work/prefix/bin:$PATH

dwcp scenario list --json >"$work/list"
grep -q '"name": "internet/first-migration"' "$work/list"
mapfile -t files < <(sed -n 's/.*"file": "\(.*\)",*/\1/p' "$work/list")
[[ ${#files[@]} -gt 40 && ${files[0]} == "$work/prefix/"* ]]
dwcp scenario check "${files[@]}" >/dev/null
if said=$(dwcp run --suite none 2>&1) || [[ $said != *"known: chaos, cloud, datacenter"* ]]; then
  echo "dwcp run does not look there: $said" >&2
  exit 1
fi

# A suite of one's own comes first, and hides no other.
dwcp scenario new internet/mine >/dev/null
[[ $(dwcp scenario list internet) == internet/mine* ]]
dwcp scenario list chaos | grep -q three-hosts
echo "${#files[@]} installed scenarios are whole"
