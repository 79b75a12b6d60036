#!/bin/bash
# Proves on a machine with only GCC and CMake (a debootstrap chroot) that ./dwcp does all other set-up by itself, that the first
# scenario runs, and that the tests pass. What it needs and takes from the environment: bare_debian.sh.
#
#   tests/install/fresh-debian12.sh              Debian 12
#   SUITE=trixie tests/install/fresh-debian12.sh another suite of the same mirror
#   SKIP_TESTS=1                                 stop after the program
# shellcheck disable=SC1091,SC2034,SC2154
set -euo pipefail
source "$(dirname "$(readlink -f "$0")")/bare_debian.sh"

first_scenario=scenarios/internet/first-migration.yaml

fill() { git clone --quiet --no-hardlinks "$source_root" "$1/dwcp" && add_toolchain "$1"; }

commands="$toolchain_setup; cd /dwcp; ./dwcp --version"
# A commit that has no scenarios yet is proved by its program alone.
[[ ! -e $source_root/$first_scenario ]] || commands+="; ./dwcp run $first_scenario"
[[ -n ${SKIP_TESTS-} ]] || commands+="; ./dwcp test"
bare_debian "$@"
