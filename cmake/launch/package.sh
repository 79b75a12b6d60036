# shellcheck shell=bash disable=SC2154
# ./dwcp package: Debian packages in build/packages (packaging/README.md).

run_package() {
  has_apt || fail "packages can only be built on Debian and Ubuntu, because dpkg computes their dependencies"
  lock_build
  ensure_packages program python package
  configure release DWCP_BUILD_PYTHON=ON
  grep -q 'dwcp._native is left out' "$release/configure.log" &&
    fail "the module's extension cannot be built; build/release/configure.log lists the missing dependencies"
  touch "$release/.building"
  build release dwcp_packages
  mv "$release/.building" "$release/.built"
  exec 9>&-
  # Later commits are newer for apt, too. Without git it is the version alone.
  local version package
  version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$release/CMakeCache.txt")
  version+=$(git -C "$root" log -1 --date=format:%Y%m%d%H%M --format=+git%cd.%h 2>/dev/null || true)
  rm -rf "$root/build/packages"
  (cd "$release" && cpack -G DEB -R "$version") >"$release/package.log" 2>&1 || {
    tail -n 20 "$release/package.log" >&2
    fail "packaging failed; the log is build/release/package.log"
  }
  rm -rf "$root/build/packages/_CPack_Packages"
  # Its file's name begins as the others' do, so that `apt install ./dwcp*.deb` takes all of them.
  for package in "$root"/build/packages/python3-dwcp_*; do
    mv "$package" "${package/python3-dwcp_/dwcp-python3_}"
  done
  ls "$root"/build/packages/*.deb
}
