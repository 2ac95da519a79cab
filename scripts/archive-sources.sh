#!/bin/sh
# Download the Debian source packages of a release of LimiQuantix. It needs apt, but no root and no checkout.
#
# usage: archive-sources.sh DIRECTORY MIRROR [SECURITY_MIRROR]
#
# The packages are those in debian-sources.txt beside this script; apt verifies them with the keys of Debian's archive.
# A mirror drops a version soon after it is replaced. Run this again with the address of a snapshot of the archive to add
# the versions that are missing.
set -eu

die() {
  printf 'archive-sources.sh: %s\n' "$*" >&2
  exit 1
}

[ $# -ge 2 ] || die 'usage: archive-sources.sh DIRECTORY MIRROR [SECURITY_MIRROR]'
mirror=$2
security=${3:-}
list=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)/debian-sources.txt
[ -s "$list" ] || die "$list is missing; run the copy of this script that is in a release"
mkdir -p -- "$1"
cd -- "$1"

state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
mkdir "$state/lists"

line() { echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg check-valid-until=no] $* main non-free-firmware"; }
cut -d ' ' -f 3 "$list" | sort -u | while read -r suite; do
  line "$mirror" "$suite"
  case $suite in *-backports) continue ;; esac
  line "$mirror" "$suite-updates"
  [ -z "$security" ] || line "$security" "$suite-security"
done >"$state/sources.list"

apt_private() {
  apt-get -qq -o Dir::Etc::sourcelist="$state/sources.list" -o Dir::Etc::sourceparts=/dev/null \
    -o Dir::State::lists="$state/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$state" \
    -o APT::Update::Post-Invoke-Success::= -o APT::Sandbox::User="$(id -un)" -o Debug::NoLocking=1 "$@" </dev/null
}
apt_private update --error-on=any || die 'the mirror cannot be read, or has no source packages'

# A version is recorded when all of its files are complete.
touch archived.txt
missing=0
while read -r name version _; do
  if grep -qxF "$name $version" archived.txt; then continue; fi
  if apt_private source --download-only --only-source "$name=$version" >"$state/log" 2>&1; then
    echo "$name $version" >>archived.txt
  else
    echo "missing: $name $version: $(grep -m 1 '^E:' "$state/log")" >&2
    missing=$((missing + 1))
  fi
done <"$list"

[ "$missing" = 0 ] || die "$missing of $(wc -l <"$list") source packages are missing"
echo "all $(wc -l <"$list") source packages are in $PWD"
