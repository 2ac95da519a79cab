#!/bin/sh
# Print the directory into which OpenIPMI's simulator of a BMC (ipmi_sim) is unpacked,
# with the libraries that this computer lacks. It is never installed: that would load
# the IPMI drivers of this computer.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/ipmi-simulator

fetch() {
  say "fetching openipmi" >&2
  rm -rf "$unpacked.new" "$unpacked"
  mkdir -p "$unpacked.new/packages"
  apt-get -qq -y --no-install-recommends --download-only --reinstall -o APT::Sandbox::User=root \
    -o "Dir::Cache::archives=$unpacked.new/packages" install openipmi >&2 ||
    die "openipmi cannot be downloaded; run apt-get update"
  for package in "$unpacked.new"/packages/*.deb; do dpkg -x "$package" "$unpacked.new"; done
  mv "$unpacked.new" "$unpacked"
}

mkdir -p "$(cache_dir)"
exec 9>"$unpacked.lock"
flock 9
[ -d "$unpacked" ] || fetch
printf '%s\n' "$unpacked"
