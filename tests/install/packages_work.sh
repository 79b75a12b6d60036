#!/bin/bash
# What a user does with the packages of ./dwcp package, in a folder of their own, on a machine that has nothing else of dwcp.
set -euo pipefail
cd "$(mktemp -d)"

if ldd /usr/bin/dwcp | grep ns3; then
  echo "the program for hosts needs the simulator" >&2
  exit 1
fi
dwcp --version
dwcp scenario list | grep -c . | sed 's/$/ scenarios/'
find /usr/share/dwcp/scenarios -name '*.yaml' -not -path '*/common/*' -exec dwcp scenario check {} + >/dev/null
dwcp run --suite internet --jobs "$(nproc)" --quiet | tail -n 3

# The first cell of a notebook.
cd /usr/share/dwcp/docs/notebooks
grep -ohE '\.\./\.\./[A-Za-z0-9_./-]+\.yaml' ./*.ipynb | xargs ls >/dev/null
python3 - <<'PYTHON'
import ctypes
import json

ctypes.CDLL("libstdc++.so.6", ctypes.RTLD_GLOBAL)  # the distribution's, as another module may load it first

cells = json.load(open("first-simulation.ipynb"))["cells"]
code = "".join(next(cell["source"] for cell in cells if cell["cell_type"] == "code"))
*lines, last = code.splitlines()
names = {}
exec("\n".join(lines), names)
result = eval(last, names)
assert result.passed
print(result)

from dwcp import hde
assert hde.decode(hde.encode(bytes(4096))) == bytes(4096)
PYTHON

man -w dwcp dwcp-migrate dwcp-run >/dev/null 2>&1 || ls /usr/share/man/man1/dwcp{,-migrate,-run}.1.gz
# shellcheck disable=SC1091
source /usr/share/bash-completion/completions/dwcp
# complete WORD...: what bash offers for the last of them
offered() {
  COMP_WORDS=(dwcp "$@") COMP_CWORD=$# COMPREPLY=()
  _dwcp
  echo "${COMPREPLY[*]}"
}
[[ $(offered mig) == migrate && $(offered scenario l) == list && $(offered scenario list --js) == --json ]]
[[ $(offered run --see) == "--seed --seeds" ]]
test -f /usr/lib/systemd/system/dwcp-agent.service -a -f /usr/share/dwcp/apparmor/libvirt-qemu
echo "the packages work"
