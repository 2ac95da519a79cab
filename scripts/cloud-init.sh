#!/bin/sh
# Print the directory into which cloud-init of Debian 13 is unpacked, with the Python
# modules that it imports. It is never installed: it would set this computer up.
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

unpacked=$(cache_dir)/cloud-init

fetch() {
  say "fetching cloud-init from Debian $suite" >&2
  apt_update
  rm -rf "$unpacked.new" "$unpacked"
  mkdir -p "$unpacked.new/packages"
  cd "$unpacked.new/packages"
  apt_private download cloud-init python3-yaml python3-jinja2 python3-markupsafe python3-configobj python3-jsonpatch \
    python3-json-pointer python3-requests python3-urllib3 python3-idna python3-certifi python3-charset-normalizer >&2 ||
    die "cloud-init cannot be downloaded from the Debian mirror"
  for package in *.deb; do dpkg -x "$package" "$unpacked.new"; done
  mv "$unpacked.new" "$unpacked"
}

mkdir -p "$(cache_dir)"
exec 9>"$unpacked.lock"
flock 9
[ -d "$unpacked" ] || fetch
printf '%s\n' "$unpacked"
