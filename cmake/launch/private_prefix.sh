# shellcheck shell=bash disable=SC2154
# Packages that must not be installed on the user's machine, because apt would remove others for them, bring a desktop's worth of
# dependencies, or start a daemon: what is needed of them goes to build/deps. Why: docs/decisions/0001-private-prefix.md.
prefix=$root/build/deps
boost_version_min=108100

# private_files PACKAGE PATH: takes usr/PATH out of the package.
private_files() {
  local package=$1 path=usr/$2 staging sandbox=()
  say "fetching $path of $package into ${prefix#"$root"/}"
  ensure_package_lists "$package"
  has_candidate "$package" || fail "no package source offers $package; its $path is needed"
  mkdir -p "$prefix/${path%/*}"
  staging=$(mktemp -d "$prefix/staging.XXXXXX")
  # apt's own unprivileged user may not write here; the file's signature is checked all the same.
  [[ $EUID -ne 0 ]] || sandbox=(-o APT::Sandbox::User=root)
  (cd "$staging" && apt-get -q "${sandbox[@]}" download "$package") >>"$root/build/apt.log" 2>&1 || {
    tail -n 15 "$root/build/apt.log" >&2
    rm -rf "$staging"
    fail "could not download $package; apt's log is build/apt.log"
  }
  dpkg-deb --fsys-tarfile "$staging"/*.deb | tar -x -C "$staging" "./$path"
  rm -rf "${prefix:?}/$path"
  mv "$staging/$path" "$prefix/$path"
  rm -rf "$staging"
}

# Prints BOOST_VERSION of the headers under an include folder; 0 where there are none.
boost_version_in() {
  sed -n 's/^#define BOOST_VERSION \([0-9]*\).*/\1/p' "$1/boost/version.hpp" 2>/dev/null | grep . || echo 0
}

newest_boost_package() {
  apt-cache pkgnames libboost1. | grep -xE 'libboost1\.[0-9]+-dev' | sort -V | tail -n 1
}

# ensure_boost [aside]: `aside` never installs it.
ensure_boost() {
  [[ $(boost_version_in "$prefix/usr/include") -lt $boost_version_min ]] || return 0
  local present
  present=$(boost_version_in /usr/include)
  [[ $present -lt $boost_version_min ]] || return 0
  ensure_package_lists libboost-dev
  local offered
  offered=$(LC_ALL=C apt-cache policy libboost-dev | sed -n 's/.*Candidate: 1\.\([0-9]*\).*/\1/p')
  if [[ $present -eq 0 && ${offered:-0} -ge 81 && ${1-} != aside ]]; then
    install_packages libboost-dev
  else
    private_files "$(newest_boost_package)" include/boost
  fi
}

ensure_valijson() {
  [[ -d $prefix/usr/include/valijson || -d /usr/include/valijson ]] || private_files libvalijson-dev include/valijson
}

# Installing these crates would replace libcurl4-openssl-dev. Their other dependencies are in integration_packages.
ensure_curl_crates() {
  local crate prefix=${DWCP_TOOLS:-$root/build/tools}/crates
  for crate in curl curl-sys; do
    [[ -d $prefix/$crate/usr/share/cargo ]] || ! has_apt || prefix=$prefix/$crate private_files "librust-$crate-dev" share/cargo
  done
}

# private_program PACKAGE NAME: for tests and benches, which do without where it is not to be had.
private_program() {
  [[ -x $prefix/usr/bin/$2 ]] || command -v "$2" >/dev/null || ! has_apt || (private_files "$1" "bin/$2") ||
    say "tests that need $2 are skipped"
}
