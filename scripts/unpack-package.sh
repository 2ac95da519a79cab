#!/bin/sh
# Print the directory into which a Debian package that tests need is unpacked, with the
# libraries that this computer lacks. It is never installed: openipmi, for example,
# would load the IPMI drivers of this computer.
#
# usage: unpack-package.sh NAME
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/package-$1
fetch_once "$unpacked" extract_native "$1"
printf '%s\n' "$unpacked"
