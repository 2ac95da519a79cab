#!/bin/sh
# Print the directory where Debian 13's ckbcomp, which makes keymaps of the console
# from the keyboard layouts of X11, lies unpacked with these. It is fetched when it
# is not there, and never installed.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/ckbcomp
fetch_once "$unpacked" "$ROOT/scripts/unpack.sh" console-setup xkb-data
printf '%s\n' "$unpacked"
