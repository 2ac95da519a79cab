#!/bin/sh
# Print the directory into which Debian's Prometheus is unpacked. It is never
# installed: that would start it as a service of this computer.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/prometheus

fetch() {
  say "fetching prometheus" >&2
  rm -rf "$unpacked.new"
  mkdir -p "$unpacked.new"
  (cd "$unpacked.new" && apt-get -qq -o APT::Sandbox::User=root download prometheus >&2) ||
    die "prometheus cannot be downloaded; run apt-get update"
  dpkg -x "$unpacked.new"/prometheus_*.deb "$unpacked.new"
  mv "$unpacked.new" "$unpacked"
}

mkdir -p "$(cache_dir)"
exec 9>"$unpacked.lock"
flock 9
[ -d "$unpacked" ] || fetch
printf '%s\n' "$unpacked"
