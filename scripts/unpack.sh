#!/bin/sh
# Unpack packages of Debian 13 into a directory, whatever Debian this machine has. They are never installed.
#
# usage: unpack.sh DIRECTORY PACKAGE...
#
# `linux` is the newest kernel, whose package has its version in the name.
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

directory=${1:?a directory is needed}
shift
downloaded=$(mktemp -d)
trap 'rm -rf "$downloaded"' EXIT

apt_update
newest_kernel() {
  apt_private --simulate --no-install-recommends install linux-image-amd64 |
    sed -n 's/^Inst \(linux-image-[0-9][^ ]*\) .*/\1/p'
}
for package in "$@"; do
  shift
  if [ "$package" = linux ]; then package=$(newest_kernel); fi
  set -- "$@" "$package"
done
# In one call, because each reads all lists of packages.
(cd "$downloaded" && apt_private download "$@") || die "$* cannot be downloaded from the Debian mirror"
for file in "$downloaded"/*.deb; do dpkg -x "$file" "$directory"; done
