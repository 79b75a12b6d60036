# shellcheck shell=bash disable=SC2154
# ./dwcp test, with --lab and --mutants

# Shows what ctest says only where it matters: failures with their output, and the line that counts.
show_test_results() {
  local log=$1
  grep -vE '^ *[0-9]+/[0-9]+ Test .*(Passed|Skipped)|^ +Start +[0-9]+:|^(Test project|Internal ctest|Errors while)' "$log" |
    sed '/^$/N;/^\n$/D' | tail -n 200
}

# What needs a machine of its own, as root: real guests between two libvirt hosts, then RDMA in a guest that has it. The options
# are those of tests/lab/migration/run and tests/lab/rdma/run. "rdma" and "migration" name a lab; else a name is the beginning of a
# case's, as --list shows it: those of RDMA begin with "rdma.". The last lines are the labs' own: one each, "NAME: COUNTS".
run_lab() {
  [[ $EUID -eq 0 ]] || fail "the lab makes hosts out of namespaces, and needs root; as root run: ./dwcp test --lab $*"
  local options=() migration=() rdma=() labs=(migration rdma) argument lab log failed=0 list='' whole=''
  for argument in "$@"; do
    case $argument in
      --list) list=1 options+=("$argument") ;;
      -*) options+=("$argument") ;;
      rdma | rdma.*) rdma+=("$argument") ;;
      migration) whole=1 ;;
      *) migration+=("$argument") ;;
    esac
  done
  # Where cases are named, only their labs run.
  if [[ -n $whole ]]; then
    migration=()
    [[ ${#rdma[@]} -gt 0 ]] || labs=(migration)
  elif [[ ${#rdma[@]} -gt 0 && ${#migration[@]} -eq 0 ]]; then
    labs=(rdma)
  elif [[ ${#migration[@]} -gt 0 && ${#rdma[@]} -eq 0 ]]; then
    labs=(migration)
  fi
  lock_build
  ensure_packages program test
  configure release DWCP_BUILD_TESTS=ON
  touch "$release/.building"
  build release dwcp_program dwcp_wan test_lab_contract test_lab_rdma test_amst_rdma
  mv "$release/.building" "$release/.built"
  exec 9>&-
  export DWCP_PROGRAM=$program DWCP_BUILD=$release
  log=$(mktemp)
  local counts=()
  for lab in "${labs[@]}"; do
    local -n cases=$lab
    if [[ -n $list ]]; then
      "$root/tests/lab/$lab/run" "${options[@]}" "${cases[@]}" || failed=$?
      continue
    fi
    "$root/tests/lab/$lab/run" "${options[@]}" "${cases[@]}" | tee "$log" || failed=1
    counts+=("$lab: $(tail -n 1 "$log")")
  done
  rm -f "$log"
  [[ ${#counts[@]} -eq 0 ]] || printf '%s\n' "${counts[@]}"
  exit "$failed"
}

# ./dwcp test --lab stress [OPTIONS]: the options are those of tests/lab/stress/run.
run_stress() {
  [[ $EUID -eq 0 ]] || fail "the lab makes hosts out of namespaces, and needs root; as root run: ./dwcp test --lab stress $*"
  "$root/dwcp" build
  if [[ " $* " =~ \ --(far|reverts) ]]; then
    lock_build
    ensure_packages program test
    configure release DWCP_BUILD_TESTS=ON
    build release dwcp_wan
    exec 9>&-
  fi
  DWCP_PROGRAM=$program exec /usr/bin/python3 -B "$root/tests/lab/stress/run" "$@"
}

# Bugs are planted in a copy of the release's build, which has to be whole once.
run_mutants() {
  if [[ ! -d $root/build/mutants/release && ! " $* " =~ \ (--help|-h)\  ]]; then
    lock_build
    ensure_packages program test python mutant
    configure release DWCP_BUILD_TESTS=ON DWCP_BUILD_PYTHON=ON
    build release all
    exec 9>&-
  fi
  exec /usr/bin/python3 -B "$root/tests/mutants/run.py" "$@"
}

# build_tests PRESET EXCLUDED_LABELS: sets up and builds everything that ctest runs.
build_tests() {
  local preset=$1 excluded=$2
  lock_build
  # A sanitized extension would need a sanitized Python: the module is tested as it is released.
  local python=OFF
  if [[ $preset == release ]]; then
    python=ON
    ensure_packages program test python
    install_offered "${python_test_packages[@]}" "${docs_packages[@]}"
  else
    ensure_packages program test
  fi
  install_offered "${browser_packages[@]}" shellcheck mold
  [[ $excluded == *slow* ]] || install_offered "${lint_packages[@]}" fence-agents # their tests are skipped otherwise
  private_program etcd-server etcd
  private_program prometheus prometheus
  [[ $python == OFF ]] || private_program prometheus promtool
  local options=(DWCP_BUILD_TESTS=ON DWCP_BUILD_PYTHON="$python")
  [[ $excluded == *slow* ]] || options+=(DWCP_BUILD_SLOW_TESTS=ON)
  configure "$preset" "${options[@]}"
  [[ $preset == release ]] && touch "$release/.building"
  build "$preset" all
  [[ $preset == release ]] && mv "$release/.building" "$release/.built"
  exec 9>&-
}

# ./dwcp check and ./dwcp test --sanitize choose their work from the graph of a finished build.
run_graph_tool() {
  [[ " $* " =~ \ (--help|-h)\  ]] || build_tests release slow
  exec /usr/bin/python3 -B "$root/cmake/check/$1.py" "${@:2}"
}

# ./dwcp test --suites [NAME...]: the scenario suites that have baselines, with one seed each, and their figures against those.
run_suites() {
  local said suite selected=() partial=()
  [[ $# -eq 0 ]] || partial=(--partial)
  [[ $# -gt 0 ]] || for suite in "$root"/reports/baselines/*.json; do set -- "$@" "$(basename "$suite" .json)"; done
  for suite in "$@"; do selected+=(--suite "$suite"); done
  cd "$root" || exit
  rm -rf build/suites # results of earlier calls
  said=$(./dwcp run "${selected[@]}" --jobs "$(nproc)" --out build/suites) || { tail -n 300 <<<"$said" >&2; exit 1; }
  grep 'runs passed' <<<"$said" | sed 's/^ */suites: /'
  ./dwcp gate --baseline reports/baselines build/suites "${partial[@]}" --quiet | sed '1s/^/gate: /'
  exit 0
}

run_tests() {
  local preset=release excluded=slow arguments=() build_only='' long=''
  [[ ${1-} != --lab || ${2-} != stress ]] || run_stress "${@:3}"
  [[ ${1-} != --lab ]] || run_lab "${@:2}"
  [[ ${1-} != --mutants ]] || run_mutants "${@:2}"
  [[ ${1-} != --suites ]] || run_suites "${@:2}"
  [[ ${1-} != --sanitize ]] || run_graph_tool sanitize "${@:2}"
  if [[ ${1-} == --nightly || ${1-} == --integration || ${1-} == --chaos || ${1-} == --stacks ]]; then
    source "$root/cmake/launch/nightly.sh"
    "run_${1#--}" "${@:2}"
  fi
  for argument in "$@"; do
    case $argument in
      --help | -h) usage | sed -n '/^\.\/dwcp test/,/^\.\/dwcp fuzz/p' | sed '$d' && return 0 ;;
      --long) long=1 ;;
      --slow) excluded='' long=1 ;;
      --build-only) build_only=1 ;;
      --update-snapshots) export DWCP_UPDATE_SNAPSHOTS=1 ;;
      --asan | --tsan) preset=${argument#--} long=1 ;;
      -[RLE]* | --*-regex | --rerun-failed) arguments+=("$argument") long=1 ;;
      *) arguments+=("$argument") ;;
    esac
  done
  # A test that measures, or that would take minutes under a sanitizer, is labelled release_only.
  [[ $preset == release ]] || excluded=${excluded:+$excluded|}release_only
  [[ -z $excluded ]] || arguments+=(-LE "^($excluded)\$")
  [[ -n $long ]] || arguments+=(-E "^($(paste -sd '|' "$root/tests/long.txt"))\$")

  build_tests "$preset" "$excluded"
  [[ -z $build_only ]] || return 0

  local folder=$root/build/$preset
  : >"$folder/test.log"
  # Tests wait for clocks and for one another: one more than there are processors.
  ASAN_OPTIONS=detect_stack_use_after_return=0 UBSAN_OPTIONS=print_stacktrace=1 \
    ctest --test-dir "$folder" -j "$(($(nproc) + 1))" --output-on-failure --no-tests=error --no-label-summary "${arguments[@]}" </dev/null 2>&1 |
    progress "testing ($preset)" "$folder/test.log" || {
    show_test_results "$folder/test.log" >&2
    fail "tests failed; the log is build/$preset/test.log"
  }
  show_test_results "$folder/test.log"
  [[ -n $long ]] || say "left out the $(wc -l <"$root/tests/long.txt") tests in tests/long.txt; --long adds them"
}
