# shellcheck shell=bash disable=SC2034,SC2154
# Which distribution packages each purpose needs, and how they come onto the machine. Nothing is ever removed.

gcc_version_min=16 cmake_version_min=4.4

# The program's build takes the least; tests and benches ask for theirs when they are wanted.
program_packages=(ninja-build pkg-config libns3-dev nlohmann-json3-dev libyaml-cpp-dev libcli11-dev
  libzstd-dev liblz4-dev libxxhash-dev libssl-dev libcurl4-openssl-dev libibverbs-dev libvirt-dev libnbd-dev libpugixml-dev libzip-dev libjemalloc-dev libjs-dygraphs)
test_packages=(libgtest-dev libgmock-dev librapidcheck-dev iproute2 qemu-utils)
bench_packages=(libbenchmark-dev zlib1g-dev libglpk-dev)
python_packages=(python3 python3-dev pybind11-dev)
# The module's extension alone, as pip compiles it.
extension_packages=(ninja-build pkg-config nlohmann-json3-dev libyaml-cpp-dev libcli11-dev libzstd-dev liblz4-dev
  libxxhash-dev libssl-dev libcurl4-openssl-dev libpugixml-dev libzip-dev libibverbs-dev libjs-dygraphs python3-dev pybind11-dev)
package_packages=(dpkg-dev file help2man)
# What tests of the module use; each is skipped, with a word, where its package is not to be had. On a bare Debian 12 they bring
# 182 packages, 111 MiB to fetch; more than half of it comes with matplotlib.
python_test_packages=(python3-pandas python3-matplotlib python3-distributed python3-ipykernel python3-venv
  jupyter-nbconvert mypy)
# What builds the documents as a site (docs/decisions/0017-docs-site.md): 21 packages, 11 MiB to fetch. The test that builds it is
# skipped, with a word, where they are not to be had.
docs_packages=(python3 mkdocs mkdocs-material)
# Reports and the site are tried in a browser where the system has these; elsewhere those tests are skipped.
browser_packages=(chromium chromium-driver python3-selenium)
mutant_packages=(bubblewrap)
lint_packages=(git clang-format-14 clang-tidy-22 shellcheck flake8 mypy golang-go rustfmt)
integration_packages=(iproute2 openssl python3-venv golang-go cargo rust-clippy librust-getrandom-dev
  librust-{cc,libc,pkg-config,schannel,socket2,vcpkg,winapi}-dev
  librust-openssl-probe-dev librust-openssl-sys-dev librust-serde-derive-dev librust-serde-json-dev)

# Packages that serve as well as the wanted one, and that apt would remove for it.
declare -gA substitutes=([libcurl4-openssl-dev]="libcurl4-gnutls-dev libcurl4-nss-dev" [golang-go]=gccgo-go [cargo]="cargo-web rustup"
  [rustfmt]="rustfmt-web rustup" [rust-clippy]="rust-web-clippy rustup")

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# Prints those of its arguments that are not installed, and have no installed substitute. A package on hold is installed.
missing_packages() {
  local installed package accepted
  read -ra accepted <<<"${substitutes[*]}"
  installed=$(dpkg-query -W -f='${db:Status-Abbrev} ${Package}\n' "$@" "${accepted[@]}" 2>/dev/null | sed -n 's/^[ih]i *//p') || true
  for package in "$@"; do
    read -ra accepted <<<"$package ${substitutes[$package]-}"
    grep -qxF -- "$(printf '%s\n' "${accepted[@]}")" <<<"$installed" || echo "$package"
  done
}

# Prints, on one line, the installed packages that apt would remove to install its arguments. Changes nothing.
removed_by() {
  { LC_ALL=C apt-get --simulate --no-install-recommends install "$@" 2>/dev/null || true; } | awk '$1 == "Remv" { print $2 }' | xargs
}

# Prints those of its arguments that can be installed together without removing anything, and reports the others.
without_conflicts() {
  local package removed kept=()
  [[ -n $(removed_by "$@") ]] || { printf '%s\n' "$@"; return 0; }
  for package in "$@"; do
    removed=$(removed_by "${kept[@]}" "$package")
    if [[ -z $removed ]]; then
      kept+=("$package")
      echo "$package"
    else
      say "not installing $package, because apt would remove $removed; if the next step needs it, run: apt-get install $package"
    fi
  done
}

# Runs apt-get as root. Its output is in the log, which is shown only when it fails.
apt_as_root() {
  local become=()
  if [[ $EUID -ne 0 ]]; then
    command -v sudo >/dev/null ||
      fail "this needs root, and there is no sudo; as root run: apt-get $*"
    become=(sudo)
  fi
  "${become[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=600 "$@" </dev/null 2>&1 |
    progress "apt-get" "$root/build/apt.log"
}

has_candidate() { [[ $(LC_ALL=C apt-cache policy "$1" 2>/dev/null) =~ 'Candidate: '[^\(] ]]; }

# Brings the package lists onto a machine that has none (a container image), once.
ensure_package_lists() {
  has_candidate "$1" || apt_as_root update || true
}

install_packages() {
  local missing
  mapfile -t missing < <(missing_packages "$@")
  [[ ${#missing[@]} -gt 0 ]] || return 0
  : >"$root/build/apt.log"
  ensure_package_lists "${missing[0]}"
  mapfile -t missing < <(without_conflicts "${missing[@]}")
  [[ ${#missing[@]} -gt 0 ]] || return 0
  say "installing ${#missing[@]} packages: ${missing[*]}"
  local install=(install -y --no-install-recommends --no-remove "${missing[@]}")
  # A second try after an update: lists that are older than the mirror name files that are gone.
  apt_as_root "${install[@]}" || { apt_as_root update && apt_as_root "${install[@]}"; } || {
    tail -n 15 "$root/build/apt.log" >&2
    fail "apt-get could not install the packages; its log is build/apt.log"
  }
}

# install_offered PACKAGE...: those that this system's package sources have, and that get along with what is installed;
# the others are named. No failure: what needs them does without.
install_offered() {
  local offered=() package
  has_apt || return 0
  ensure_package_lists "$1"
  for package in "$@"; do
    if has_candidate "$package"; then offered+=("$package"); else say "no package source offers $package; its tests are skipped"; fi
  done
  [[ ${#offered[@]} -eq 0 ]] || (install_packages "${offered[@]}") || say "tests that need these packages are skipped"
}

# ccache only makes builds faster, so it is tried once for each checkout, and a failure stops nothing.
ensure_ccache() {
  local tried=$root/build/.ccache-tried
  [[ ! -e $tried && -n $(missing_packages ccache) ]] || return 0
  touch "$tried"
  (ensure_package_lists ccache && has_candidate ccache && install_packages ccache) ||
    say "building without ccache; install it to make rebuilds faster"
}

# at_least VERSION MINIMUM
at_least() { [[ -n $1 ]] && printf '%s\n' "$2" "$1" | sort -CV; }

# Prints the version that a command reports, or nothing. CXX may hold several words.
# shellcheck disable=SC2086
version_of() { { $1 --version 2>/dev/null || true; } | sed -nE '1s/.* ([0-9]+(\.[0-9]+)+)([ -].*)?$/\1/p'; }

# ensure_tool COMMAND PACKAGE MINIMUM REMEDY [check]: a tool on the PATH counts wherever it came from. A missing one is installed if the
# distribution's is new enough; `check` never installs it.
ensure_tool() {
  local found offered
  found=$(version_of "$1")
  if [[ -z $found && ${5-} != check ]] && has_apt; then
    ensure_package_lists "$2"
    offered=$(LC_ALL=C apt-cache policy "$2" | sed -nE 's/.*Candidate: ([0-9]+:)?([0-9.]+).*/\2/p')
    ! at_least "$offered" "$3" || install_packages "$2"
    found=$(version_of "$1")
  fi
  at_least "$found" "$3" || fail "$1 is ${found:+version }${found:-missing}, but dwcp needs $2 $3 or newer; $4"
}

# ensure_toolchain install|check
ensure_toolchain() {
  ensure_tool "${CXX:-c++}" g++ "$gcc_version_min" "put it first on the PATH, or set CC and CXX" "$@"
  ensure_tool cmake cmake "$cmake_version_min" "put it first on the PATH" "$@"
}

list_needs() {
  say "this system has no apt-get. dwcp needs, under whatever names they have here:"
  printf '  %s\n' "GCC >= $gcc_version_min, CMake >= $cmake_version_min, Ninja, pkg-config; optionally ccache" \
    "Boost >= 1.81 (headers), valijson (headers), nlohmann-json, yaml-cpp, CLI11" \
    "dygraphs 2 (dygraph.min.js and its synchronizer)" \
    "zstd, lz4, xxHash, OpenSSL >= 3.0, libcurl >= 7.88, pugixml, libzip, libibverbs (rdma-core >= 32), jemalloc 5" "ns-3 3.37 to 3.43 with its headers (for the simulated world)" \
    "for tests: GoogleTest with GoogleMock, RapidCheck; chromium with chromedriver and selenium for Python; for benches: Google Benchmark; for Python: pybind11 >= 2.10, Python >= 3.11 with headers; for docs: mkdocs >= 1.4 with the theme material >= 8.2; for fuzz: clang 22 with libFuzzer" >&2
}

# ensure_packages PURPOSE...: program, test, bench, python, package, docs, fuzz.
ensure_packages() {
  if ! has_apt; then
    # Whoever installed everything by hand can go on; CMake names the first thing that is missing.
    command -v cmake >/dev/null && command -v ninja >/dev/null && ensure_toolchain install && return 0
    list_needs
    exit 1
  fi
  [[ " $* " != *" program "* ]] || ensure_toolchain install
  local wanted=()
  for purpose in "$@"; do
    local -n of_purpose=${purpose}_packages
    wanted+=("${of_purpose[@]}")
  done
  install_packages "${wanted[@]}"
  [[ " $* " != *" program "* ]] || ensure_ccache
  ensure_boost
  ensure_valijson
}
