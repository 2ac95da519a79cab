#!/bin/sh
# Download packages of Debian 13 with everything that they depend on, without installing them.
#
# usage: trixie-packages.sh DIRECTORY PACKAGE...
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

directory=${1:?an absolute directory is needed}
shift
mkdir -p "$directory/partial"
apt_update
apt_private -y --no-install-recommends --download-only -o "Dir::Cache::archives=$directory" install "$@" >&2 ||
  die "the packages cannot be downloaded from the Debian mirror"
