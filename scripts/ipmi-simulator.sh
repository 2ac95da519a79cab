#!/bin/sh
# Print the directory into which OpenIPMI's simulator of a BMC (ipmi_sim) is unpacked,
# with the libraries that this computer lacks. It is never installed: that would load
# the IPMI drivers of this computer.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/ipmi-simulator
fetch_once "$unpacked" extract_native openipmi
printf '%s\n' "$unpacked"
