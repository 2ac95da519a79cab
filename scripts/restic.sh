#!/bin/sh
# Print the path of Debian 13's restic, the version that the image has. It is fetched when it is not there.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/restic
fetch_once "$unpacked" "$ROOT/scripts/unpack.sh" restic
printf '%s\n' "$unpacked/usr/bin/restic"
