#!/bin/sh
# Print the directory into which systemd-boot with Debian's signature is unpacked. The self-test's guest boots it with
# Secure Boot. Installed in the image, the package would replace the host's own boot loader.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/guest-loader
fetch_once "$unpacked" extract_with_dependencies systemd-boot-efi-amd64-signed
printf '%s\n' "$unpacked"
