#!/bin/sh
# Print the directory that holds etcd and serf of Debian 13, the versions that the
# image has. They are fetched when they are not there, and never installed, so this
# needs no root.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/cluster-tools
fetch_once "$unpacked" "$ROOT/scripts/unpack.sh" etcd-server serf
printf '%s\n' "$unpacked/usr/bin"
