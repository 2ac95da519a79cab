#!/bin/sh
# Run the tests, stage by stage, all of them even if one fails.
#
# usage: test.sh check    types, lint, unit, repo
#        test.sh all      those, the image, and the main paths (tests/lib/suite/main-paths.ts): integration, containers,
#                         and the product: browser tests and one emulated boot
#
# tests/summary.ts prints what each stage took, what failed and what was skipped. Its last line is
# "N passed, N failed". With CI=true, a skipped test has failed.
set -eu
. "$(dirname -- "$0")/lib.sh"

suite=${1:-}
case $suite in
check) stages='types lint unit repo' ;;
all) stages='types lint unit repo integration image containers product' ;;
*) die "usage: test.sh check|all" ;;
esac

# Seconds that all processors of this computer have worked: emulated machines are not child processes.
worked() { awk -v ticks="$(getconf CLK_TCK)" '/^cpu / { print int(($2 + $3 + $4 + $7 + $8) / ticks) }' /proc/stat; }
begin=$(date +%s)
before=$(worked)

"$ROOT/scripts/packages.sh"
"$ROOT/scripts/prerequisites.sh"
# Before the image is built, which uses the same lists of packages.
[ "$suite" = check ] || "$ROOT/scripts/cluster-tools.sh" >/dev/null
cd "$ROOT"
PATH=$ROOT/node_modules/.bin:$PATH
export PATH
results=$ROOT/build/test-results
rm -rf "$results" "$ROOT/build/test-artifacts"
mkdir -p "$results"

# took STAGE STATUS: records the time since `begin` and `before`.
took() {
  printf '%s %s %s %s\n' "$1" $(($(date +%s) - begin)) $(($(worked) - before)) "$2" >>"$results/stages.txt"
}
took packages 0

reason=

# The image, guests and tools are prepared beside the quick stages, since their downloads leave a processor idle. The
# tests that need a guest or a tool get it if it is missing, and report a failure.
prepare_tests() { node tests/containers/lab/setup.ts && scripts/emulator.sh --version; }
build_beside() {
  (node image/build.ts && { prepare_tests || true; }) >"$ROOT/build/beside.log" 2>&1 &
  builder=$!
}
# Waits for it; its output matters only when it failed. A mirror that does not respond for a moment, or a conflict with
# the tests that run beside it, is not their subject: the image is built once more, alone.
built() {
  wait "$builder" && return
  tail -n 20 "$ROOT/build/beside.log"
  printf '==> the image could not be built; once more\n'
  node image/build.ts >"$ROOT/build/beside.log" 2>&1 && return
  # Repeated at the end, where users look for it.
  reason=$(tail -n 20 "$ROOT/build/beside.log")
  printf '%s\n' "$reason"
  return 1
}
# The shell makes background processes ignore Ctrl-C, which the rest of this group also received.
trap 'trap - INT; kill 0' INT

# main_paths SCRIPT PROJECTS [OPTION...]: runs a script of package.json on the files of these projects.
main_paths() {
  script=$1
  # shellcheck disable=SC2086 # a list of words
  files=$(node tests/lib/suite/main-paths.ts $2) || return
  shift 2
  # shellcheck disable=SC2086 # paths without spaces
  npm run --silent "test:$script" -- "$@" $files
}

# run_stage STAGE
run_stage() {
  case $1 in
  types | lint) npm run --silent "$1" ;;
  unit | repo) npm run --silent "test:$1" ;;
  image) built ;;
  integration | containers) main_paths "$1" "$1" ;;
  product)
    # The UI in the image is already packed.
    if [ -d build/tree ]; then export PACKED="$ROOT/build/tree"; fi
    # The emulated host keeps one processor busy. Browser tests wait for much of their time, so it takes two for the other.
    main_paths product 'e2e system' --maxWorkers=3 --reporter=./tests/lib/machine-times.ts
    ;;
  esac
}

case $stages in
*image*) build_beside ;;
esac

for stage in $stages; do
  printf '\n==> %s\n' "$stage"
  begin=$(date +%s)
  before=$(worked)
  status=0
  run_stage "$stage" || status=$?
  took "$stage" "$status"
  printf '==> %s: %s after %s s, %s GB of disk left\n' "$stage" "$([ "$status" = 0 ] && echo ok || echo FAILED)" \
    "$(($(date +%s) - begin))" "$(df -P --block-size=1GB . | awk 'NR == 2 { print $4 }')"
done

# Last, because users look at the end of a long log.
[ -z "$reason" ] || printf '\nnot built:\n%s\n' "$reason"
if [ "$suite" = all ]; then exec node tests/summary.ts --due "$results"; fi
exec node tests/summary.ts "$results"
