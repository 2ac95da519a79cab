#!/bin/sh
# Print the directory into which Debian's VNC clients, Xvfb and Nagios are unpacked. They are never installed.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/client-tools-1

fetch_once "$unpacked" extract_native virt-viewer tigervnc-viewer xvfb nagios4-core
printf '%s\n' "$unpacked"
