#!/bin/sh
# Print the path of Debian 13's wireguard-go, which hosts in containers use in place of the kernel's WireGuard.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/wireguard-go

fetch() {
  "$ROOT/scripts/unpack.sh" "$1" wireguard-go
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/usr/bin/wireguard-go"
