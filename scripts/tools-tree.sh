#!/bin/sh
# Print the directory with the tools of image/tools/mkosi.conf. It is built when it is not there, which needs root.
set -eu
. "$(dirname -- "$0")/lib.sh"

config=$ROOT/image/tools
tools=$(cache_dir)/tools-$(sha256sum <"$config/mkosi.conf" | cut -c 1-8)

build() {
  log=$ROOT/build/tools-tree.log
  mkdir -p "$ROOT/build"
  # A cache of its own: mkosi would delete the image's.
  if ! "$ROOT/scripts/mkosi.sh" "$config" "$1" --cache-directory "$1/cache" build >"$log" 2>&1; then
    sed 's/.*\r//' "$log" | tail -n 8
    die "mkosi failed; the whole output is in ${log#"$ROOT"/}"
  fi
  rm -rf "$1/cache"
}

[ -d "$tools" ] || fetch_once "$tools" build
printf '%s\n' "$tools/tree"
