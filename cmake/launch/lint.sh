# shellcheck shell=bash disable=SC2154
# ./dwcp lint: installs the linters and the headers that clang-tidy parses, then runs cmake/lint/lint.py.

run_lint() {
  lock_build
  ensure_packages program test python bench lint
  exec 9>&-
  exec /usr/bin/python3 -B "$root/cmake/lint/lint.py" "$@"
}
