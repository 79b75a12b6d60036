#!/bin/bash
# How the launcher treats a machine: in front of real programs stand fakes that write down what they were asked. $1 is the
# project's folder. Touches nothing outside a temporary folder.
# shellcheck disable=SC2016  # the launcher expands what stands in single quotes
set -uo pipefail
project=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r "$project/cmake/launch" "$work/launch"
become=()
failures=0

# fake NAME SCRIPT: a program of that name, first on the path.
fake() {
  printf '#!/bin/bash\nprintf "%%s %%s\\n" "%s" "$*" >>"%s/calls"\n%s\n' "$1" "$work" "$2" >"$work/bin/$1"
  chmod +x "$work/bin/$1"
}

# in_launcher COMMANDS: runs them with the launcher's functions loaded; output and calls are left in $work.
in_launcher() {
  : >"$work/calls"
  PATH="$work/bin:$PATH" "${become[@]}" bash -euo pipefail -c "
    root=$work/root; release=\$root/build/release; program=\$release/cli/dwcp
    mkdir -p \$root/build
    say() { printf 'dwcp: %s\n' \"\$*\" >&2; }
    fail() { say \"\$@\"; exit 1; }
    for part in packages private_prefix build; do source $work/launch/\$part.sh; done
    $1" >"$work/output" 2>&1
}

expect() {
  local what=$1
  shift
  "$@" || { echo "FAILED: $what"; sed 's/^/  output: /' "$work/output"; sed 's/^/  call: /' "$work/calls"; failures=$((failures + 1)); }
}
says() { grep -qF -- "$1" "$work/output"; }
called() { grep -qF -- "$1" "$work/calls"; }
not() { ! "$@"; }

machine_with() {
  rm -rf "${work:?}/bin" "${work:?}/root"
  mkdir -p "$work/bin"
  fake dpkg-query "$1"
  fake apt-cache 'echo "  Candidate: 1.0"'
  fake apt-get 'exit 0'
}
nothing_installed='exit 1'
cmake_installed='echo "ii  cmake"'

machine_with "$cmake_installed"
expect "installing succeeds" in_launcher 'install_packages cmake ninja-build g++'
expect "names what is missing, and only that" says 'installing 2 packages: ninja-build g++'
expect "never lets apt remove anything" called 'apt-get -q -o DPkg::Lock::Timeout=600 install -y --no-install-recommends --no-remove ninja-build g++'

machine_with 'echo "ii  cmake"; echo "ii  g++"'
expect "a complete machine is left alone" in_launcher 'install_packages cmake g++'
expect "without a call to apt-get" not called apt-get

# dpkg knows a removed package whose configuration files stayed as "rc".
machine_with 'echo "rc  cmake"'
expect "installing succeeds" in_launcher 'install_packages cmake'
expect "a removed package counts as missing" says 'installing 1 packages: cmake'

machine_with "$nothing_installed"
fake apt-get 'echo "E: Packages need to be removed but remove is disabled."; exit 100'
expect "a failure of apt stops the launcher" not in_launcher 'install_packages cmake'
expect "with apt's own words" says 'remove is disabled'
expect "after one try with fresh lists" called 'apt-get -q -o DPkg::Lock::Timeout=600 update'

# As a user without sudo; as root, the user is nobody.
machine_with "$nothing_installed"
[[ $EUID -ne 0 ]] || { become=(setpriv --reuid=65534 --regid=65534 --clear-groups) && mkdir -p "$work/root" && chmod -R 777 "$work"; }
expect "without root and sudo the launcher stops" not in_launcher 'command() { [[ $2 != sudo ]] && builtin command "$@"; }; install_packages cmake'
expect "with the command that root would run" says 'as root run: apt-get install -y --no-install-recommends --no-remove cmake'
expect "and installs nothing" not called 'install -y'
become=()

machine_with "$nothing_installed"
expect "without apt the needs are listed" not in_launcher 'has_apt() { false; }; command() { [[ $2 != cmake ]] && builtin command "$@"; }; ensure_packages program'
expect "by what they are" says 'Boost >= 1.81'

machine_with "$nothing_installed"
expect "Boost that is new enough is used as it is" in_launcher 'boost_version_in() { echo 108300; }; ensure_boost'
expect "without a download" not called apt-get

fake apt-get 'echo "Get:1 cmake"'
expect "installing succeeds" in_launcher 'progress_interval=0; install_packages cmake'
expect "and says now and then that it goes on" says 'dwcp: apt-get, '

machine_with "$nothing_installed"
fake apt-cache 'case $1 in policy) echo "  Candidate: 1.74.0.3" ;; pkgnames) printf "libboost1.74-dev\nlibboost1.81-dev\nlibboost1.81-doc\n" ;; esac'
expect "an old default Boost is not replaced" in_launcher 'boost_version_in() { echo 107400; }; private_files() { echo "private $*"; }; ensure_boost'
expect "but the newer one's headers are taken aside" says 'private libboost1.81-dev include/boost'
expect "without installing" not called 'install'

machine_with "$nothing_installed"
fake apt-cache 'echo "  Candidate: 1.83.0.2"'
expect "a default Boost that is new enough is installed" in_launcher 'boost_version_in() { echo 0; }; ensure_boost'
expect "as a package" called 'install -y --no-install-recommends --no-remove libboost-dev'

machine_with "$nothing_installed"
fake apt-cache 'case $1 in policy) echo "  Candidate: 1.83.0.2" ;; pkgnames) echo libboost1.83-dev ;; esac'
expect "pip gets its headers aside, too" in_launcher 'boost_version_in() { echo 0; }; private_files() { echo "private $*"; }; ensure_boost aside'
expect "of the newest Boost" says 'private libboost1.83-dev include/boost'
expect "without installing" not called 'install'
mkdir -p "$work/root/cmake"
cp -r "$work/launch" "$work/root/cmake/launch"
expect "pip is told which packages are missing" not in_launcher '"$root/cmake/launch/extension_needs.sh"'
expect "with the command that installs them" says 'As root: apt-get install ninja-build pkg-config'
expect "and the way without them" says 'DWCP_PYTHON_NATIVE=0 pip install'
expect "and installs nothing" not called 'install'

machine_with "$nothing_installed"
fake apt-cache '[[ $2 == python3-distributed ]] && echo "  Candidate: (none)" || echo "  Candidate: 1.0"'
expect "packages that are not offered are no failure" in_launcher 'install_offered python3-pandas python3-distributed'
expect "they are named" says 'no package source offers python3-distributed'
expect "and the others are installed" called '--no-remove python3-pandas'

machine_with "$nothing_installed"
fake apt-get 'echo "E: Packages need to be removed but remove is disabled."; exit 100'
expect "a conflict of theirs is no failure either" in_launcher 'install_offered python3-matplotlib; echo "went on"'
expect "apt's words are shown" says 'remove is disabled'
expect "and what follows from it" says 'tests that need these packages are skipped'
expect "and the launcher goes on" says 'went on'

# As a user without sudo, to whom nothing can be installed; as root, the user is nobody.
machine_with "$nothing_installed"
[[ $EUID -ne 0 ]] || { become=(setpriv --reuid=65534 --regid=65534 --clear-groups) && mkdir -p "$work/root" && chmod -R 777 "$work"; }
expect "without root Python runs without the extension" in_launcher 'command() { [[ $2 != sudo ]] && builtin command "$@"; }; source '"$work"'/launch/python.sh; ensure_extension python3'
expect "which is said" says 'dwcp.hde and dwcp.QemuStream are left out: they need root once, for apt-get install python3 python3-dev pybind11-dev'
expect "and nothing is installed" not called 'install'
become=()

machine_with "$nothing_installed"
expect "a Python that is named and is not there is refused" not in_launcher 'source '"$work"'/launch/python.sh; DWCP_PYTHON=/none/python run_python'
expect "by its name" says "DWCP_PYTHON names '/none/python', which cannot be run"

# toolchain GCC CMAKE: with an empty version, the tool is missing.
toolchain() {
  machine_with "$nothing_installed"
  fake c++ "[[ -n '$1' ]] && echo 'c++ (Debian 1.0-1) $1'"
  fake cmake "[[ -n '$2' ]] && echo 'cmake version $2'"
}
unset CXX
toolchain '16.0.1 20260101 (experimental)' 4.10.0-rc1
expect "a new toolchain is accepted" in_launcher ensure_toolchain
expect "although it is not from a package" not called apt-get
toolchain 15.2.0 4.4.0
expect "an old compiler is refused" not in_launcher 'ensure_packages program'
expect "with both versions" says '15.2.0, but dwcp needs g++ 16'
expect "before anything is installed" not called apt-get
fake g++-16 'echo "g++-16 (GCC) 16.1.0"'
expect "CXX selects another compiler" in_launcher 'CXX=g++-16 ensure_toolchain'
toolchain 16.2.0 4.3.9
expect "an old CMake is refused" not in_launcher ensure_toolchain
expect "with both versions" says '4.3.9, but dwcp needs cmake 4.4'
toolchain '' 4.4.0
fake apt-cache 'echo "  Candidate: 4:12.2.0-3"'
expect "a missing compiler is refused" not in_launcher ensure_toolchain
expect "and the distribution's old one is not installed" not called install
fake apt-cache 'echo "  Candidate: 4:16.1.0-1"'
fake apt-get "[[ \$* == *--simulate* ]] || printf '#!/bin/sh\\necho c++ 16.1.0\\n' >'$work/bin/c++'"
expect "pip does not install a new one" not in_launcher 'ensure_toolchain check'
expect "the launcher does" in_launcher ensure_toolchain
expect "as a package" called '--no-remove g++'

for configured in '12.2.0 4 4 reconfigured' '16.2.0 3 25 reconfigured' '16.2.0 4 4 kept'; do
  read -r gcc major minor outcome <<<"$configured"
  toolchain "$gcc" 4.4.0
  mkdir -p "$work/root/build/release"
  touch "$work/root/build/release/build.ninja"
  printf '%s\n' "CMAKE_CXX_COMPILER:FILEPATH=$work/bin/c++" "CMAKE_CACHE_MAJOR_VERSION:INTERNAL=$major" \
    "CMAKE_CACHE_MINOR_VERSION:INTERNAL=$minor" >"$work/root/build/release/CMakeCache.txt"
  expect "configuring succeeds" in_launcher 'configure release'
  if [[ $outcome == kept ]]; then
    expect "a current build directory is kept" not called 'cmake --preset'
  else
    expect "a build directory of GCC $gcc and CMake $major.$minor is reconfigured" called 'cmake --preset'
    expect "without its cache" not test -e "$work/root/build/release/CMakeCache.txt"
  fi
done

# A fresh checkout, in which ninja makes the program that it is asked for: one that says which it is.
machine_with 'shift 2; printf "ii  %s\n" "$@"'
mkdir -p "$work/root/cmake" "$work/root/build/deps/usr/include/"{boost,valijson}
cp "$project/dwcp" "$work/root/dwcp"
cp -r "$work/launch" "$work/root/cmake/launch"
echo '#define BOOST_VERSION 108300' >"$work/root/build/deps/usr/include/boost/version.hpp"
fake cmake '[[ $1 == --version ]] && echo "cmake version 4.4.0" || touch build/release/build.ninja'
fake ninja 'folder=$2/cli
  mkdir -p "$folder"; printf "#!/bin/bash\necho %s does \$1\n" "${*: -1}" >"$folder/dwcp"; chmod +x "$folder/dwcp"'
expect "the first run succeeds" in_launcher '"$root/dwcp" run a.yaml'
expect "with the program" says 'dwcp_program does run'
expect "the next one succeeds" in_launcher '"$root/dwcp" run a.yaml'
expect "and builds nothing" not called ninja
expect "another command succeeds" in_launcher '"$root/dwcp" status'
expect "and builds nothing" not called ninja

[[ $failures -eq 0 ]] || { echo "$failures expectations failed"; exit 1; }
echo "the launcher behaves"
