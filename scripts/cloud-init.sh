#!/bin/sh
# Print the directory into which cloud-init of Debian 13 is unpacked, with the Python
# modules that it imports. It is never installed: it would set this computer up.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/cloud-init
fetch_once "$unpacked" "$ROOT/scripts/unpack.sh" cloud-init python3-yaml python3-jinja2 python3-markupsafe \
  python3-configobj python3-jsonpatch python3-json-pointer python3-requests python3-urllib3 python3-idna \
  python3-certifi python3-charset-normalizer
printf '%s\n' "$unpacked"
