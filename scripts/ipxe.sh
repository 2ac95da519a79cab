#!/bin/sh
# Print the path of Debian 13's iPXE for UEFI, which is fetched when it is not there.
#
# usage: ipxe.sh
#
# snponly.efi drives the network interface through the firmware that started it: that
# works with every card that can boot. Debian 12's is of 2019 and cannot hand
# files to Linux under UEFI. Only unpacked, never installed.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/ipxe
# A release has the version whose source it lists.
[ -z "${LQX_RELEASE:-}" ] || rm -rf "$unpacked"
fetch_once "$unpacked" "$ROOT/scripts/unpack.sh" ipxe
printf '%s\n' "$unpacked/usr/lib/ipxe/snponly.efi"
