#!/bin/sh
# Run the tests, stage by stage, all of them even if one fails.
#
# usage: test.sh check    types, lint, unit (with the contract suites), repo
#        test.sh all      those, then the image, and the product: browser and system tests
#
# Each stage prints its time, and a table at the end says what each took. The
# last line is "N passed, N failed", over all tests; a stage that is not made of tests, or that died, counts as one failed.
set -eu
. "$(dirname -- "$0")/lib.sh"

case ${1:-} in
check) stages='types lint unit repo' ;;
all) stages='types lint unit repo image product' ;;
*) die "usage: test.sh check|all" ;;
esac

# Seconds that all processors of this computer have worked: emulated machines are not child processes.
worked() { awk -v ticks="$(getconf CLK_TCK)" '/^cpu / { print int(($2 + $3 + $4 + $7 + $8) / ticks) }' /proc/stat; }
begin=$(date +%s)
before=$(worked)

"$ROOT/scripts/prerequisites.sh"
"$ROOT/scripts/packages.sh"
# Before the image is built, which uses the same lists of packages.
"$ROOT/scripts/cluster-tools.sh" >/dev/null
cd "$ROOT"
PATH=$ROOT/node_modules/.bin:$PATH
export PATH
results=$ROOT/build/test-results
rm -rf "$results" "$ROOT/build/test-artifacts"
mkdir -p "$results"

# took STAGE: records the time since `begin` and `before`.
took() {
  printf '%s %s %s\n' "$1" $(($(date +%s) - begin)) $(($(worked) - before)) >>"$results/stages.txt"
}
took packages

passed=0
failed=0
reason=

# count STAGE FIELD: a number from the stage's report.
count() {
  node -p 'JSON.parse(fs.readFileSync(process.argv[1], "utf8"))[process.argv[2]]' "$results/$1.json" "$2"
}

# The image is built beside the quick stages, since its downloads leave a processor idle.
build_beside() {
  node image/build.ts >"$ROOT/build/beside.log" 2>&1 &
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

# Browser and system tests, two files at a time, so that neither processor waits for the end of a stage.
product_tests() {
  # The service in the image is already packed.
  if [ -d build/tree ]; then export PACKED="$ROOT/build/tree"; fi
  npm run --silent test:product -- --reporter=./tests/lib/machine-times.ts tests/e2e/ tests/system/appliance.test.ts
}

run_stage() {
  case $1 in
  types | lint) npm run --silent "$1" ;;
  image) built ;;
  product) product_tests ;;
  *) npm run --silent "test:$1" ;;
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
  if [ -s "$results/$stage.json" ]; then
    bad=$(count "$stage" numFailedTests)
    passed=$((passed + $(count "$stage" numPassedTests)))
    failed=$((failed + bad))
    # Errors outside of any test fail the run without failing a test.
    if [ "$status" != 0 ] && [ "$bad" = 0 ]; then failed=$((failed + 1)); fi
  elif [ "$status" != 0 ]; then
    failed=$((failed + 1))
  fi
  took "$stage"
  printf '==> %s: %s after %s s, %s GB of disk left\n' "$stage" "$([ "$status" = 0 ] && echo ok || echo FAILED)" \
    "$(($(date +%s) - begin))" "$(df -P --block-size=1GB . | awk 'NR == 2 { print $4 }')"
done

# Last, because users look at the end of a long log.
node tests/summary.ts "$results"
[ "$1" = check ] || { echo && node tests/due.ts --list; }
[ -z "$reason" ] || printf '\nnot built:\n%s\n' "$reason"
printf '\n%s passed, %s failed\n' "$passed" "$failed"
[ "$failed" = 0 ] && [ "$passed" != 0 ]
