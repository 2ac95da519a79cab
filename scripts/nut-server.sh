#!/bin/sh
# Print the directory into which Debian's NUT server and its drivers are unpacked. They are fetched when they are not there.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/nut-server
fetch_once "$unpacked" extract_native nut-server
printf '%s\n' "$unpacked"
