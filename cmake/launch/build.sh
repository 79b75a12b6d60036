# shellcheck shell=bash disable=SC2154
# Configuring and building, with one line of progress; the log's relevant end is shown when something fails.

progress_interval=20  # seconds between lines where there is no terminal

# Reads a tool's output, adds it to LOG, and shows WHAT with the tool's own counter ("[12/88]"): on a terminal in one line that
# changes, elsewhere in a line now and then, also while a single step takes long.
progress() {
  local what=$1 log=$2 line='' part counter='' status started=$SECONDS told=$SECONDS
  while true; do
    status=0
    IFS= read -r -t 5 part || status=$?
    line+=$part
    if ((status == 0)); then
      printf '%s\n' "$line" >>"$log"
      [[ $line =~ ^\ *\[?([0-9]+)/([0-9]+) ]] && counter="${BASH_REMATCH[1]} of ${BASH_REMATCH[2]}"
      line=''
    elif ((status <= 128)); then  # not the time that was over, but the output
      [[ -z $line ]] || printf '%s\n' "$line" >>"$log"
      break
    fi
    if [[ -t 2 ]]; then
      [[ -z $counter ]] || printf '\r\033[Kdwcp: %s %s' "$what" "$counter" >&2
    elif ((SECONDS - told >= progress_interval)); then
      say "$what${counter:+ $counter}, $((SECONDS - started)) s"
      told=$SECONDS
    fi
  done
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
}

# g++ takes up to 1.5 GB for a file full of coroutines: as many jobs as processors, fewer where memory is short.
job_count() {
  local processors memory_mib
  processors=$(nproc)
  memory_mib=$(awk '/^MemAvailable/ { print int($2 / 1024) }' /proc/meminfo)
  local by_memory=$((memory_mib / 1500))
  echo $((by_memory < 1 ? 1 : by_memory < processors ? by_memory : processors))
}

# The program takes 18 to 40 CPU minutes to compile, by the speed of the CPU. Its longest unit takes about one.
first_build_minutes() {
  local jobs
  jobs=$(job_count)
  echo "$(((18 + jobs - 1) / jobs)) to $(((40 + jobs - 1) / jobs + 1))"
}

# CMake keeps the compiler that it found first, and its own path. Succeeds if either is too old in this build directory.
has_old_toolchain() {
  local cache=$1/CMakeCache.txt compiler version
  [[ -f $cache ]] || return 1
  version=$(sed -nE 's/^CMAKE_CACHE_M(AJ|IN)OR_VERSION:INTERNAL=//p' "$cache" | paste -sd .)
  compiler=$(sed -nE 's/^CMAKE_CXX_COMPILER:[A-Z]+=//p' "$cache")
  ! at_least "$version" "$cmake_version_min" || ! at_least "$(version_of "$compiler")" "$gcc_version_min"
}

is_configured() { [[ -f $root/build/$1/build.ninja ]] && ! has_old_toolchain "$root/build/$1"; }

# configure PRESET [NAME=VALUE...]: does nothing when the build folder is already configured so.
configure() {
  local preset=$1 folder=$root/build/$1 definition wanted=()
  shift
  if has_old_toolchain "$folder"; then
    say "build/$preset was configured with an older compiler or CMake; reconfiguring it with default options"
    rm -rf "$folder"/{CMakeCache.txt,CMakeFiles,build.ninja}
  fi
  for definition in "$@"; do
    grep -qE "^${definition%%=*}:[A-Z]+=${definition#*=}$" "$folder/CMakeCache.txt" 2>/dev/null || wanted+=("-D$definition")
  done
  [[ -f $folder/build.ninja && ${#wanted[@]} -eq 0 ]] && return 0
  mkdir -p "$folder"
  (cd "$root" && cmake --preset "$preset" "${wanted[@]}") >"$folder/configure.log" 2>&1 || {
    rm -f "$folder/build.ninja"
    grep -A 12 'CMake Error' "$folder/configure.log" | head -n 40 >&2 || tail -n 20 "$folder/configure.log" >&2
    has_apt || list_needs
    fail "configuring failed; the log is build/$preset/configure.log"
  }
}

# build PRESET TARGET...
build() {
  local preset=$1 folder=$root/build/$1 started=$SECONDS
  shift
  : >"$folder/build.log"
  ninja -C "$folder" -j "$(job_count)" "$@" 2>&1 | progress "building ($preset)" "$folder/build.log" || {
    sed -n '/^FAILED:/,$p' "$folder/build.log" | { grep -v '^\[' || true; } | head -n 60 >&2
    grep -q '^FAILED:' "$folder/build.log" || tail -n 20 "$folder/build.log" >&2
    fail "the build failed; the log is build/$preset/build.log"
  }
  ((SECONDS - started < 3)) || say "built ($preset) in $((SECONDS - started)) s"
}

# Serialises set-up and build of several calls at once; the lock ends with this process.
lock_build() {
  exec 9>"$root/build/.lock"
  flock -n 9 || { say "waiting for another build" && flock 9; }
}

# The program that this call needs, its packages, and nothing else. What is already configured (tests, benches) stays configured.
ensure_program() {
  lock_build
  ensure_packages program
  is_configured release || {
    say "building the program; with an empty compiler cache that takes $(first_build_minutes) minutes on this machine's $(job_count) CPUs"
    configure release DWCP_BUILD_TESTS=OFF DWCP_BUILD_BENCHES=OFF
  }
  touch "$release/.building"  # an edit made while the compiler runs is newer than this
  build release "$target"
  mv "$release/.building" "$built"
  exec 9>&-
}

# build_sanitized_program PRESET: build/PRESET/cli/dwcp, without the tests.
build_sanitized_program() {
  lock_build
  ensure_packages program
  is_configured "$1" || configure "$1" DWCP_BUILD_TESTS=OFF DWCP_BUILD_PYTHON=OFF
  build "$1" "$target"
  exec 9>&-
}
