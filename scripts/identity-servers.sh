#!/bin/sh
# Print the directory into which OpenLDAP, Samba's domain controller, SimpleSAMLphp and
# oathtool are unpacked, with everything that they need. Tests run them in it with chroot.
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

# Debian 13 has no SimpleSAMLphp.
suite=bookworm
apt=$(cache_dir)/apt-$suite

fill() {
  mkdir -p "$1/packages/partial" "$1/tmp" "$1/dev" "$1/run"
  apt_update
  apt_private -y --no-install-recommends --download-only -o "Dir::Cache::archives=$1/packages" install \
    slapd ldap-utils oathtool dash base-passwd simplesamlphp php-cli php-xml php-mbstring \
    samba samba-ad-provision samba-dsdb-modules samba-vfs-modules ||
    die "the packages cannot be downloaded from the Debian mirror"
  for package in "$1"/packages/*.deb; do dpkg -x "$package" "$1"; done
  rm -rf "$1/packages"
  # What an installation would have done.
  for file in passwd group; do cp "$1/usr/share/base-passwd/$file.master" "$1/etc/$file"; done
  mknod -m 666 "$1/dev/null" c 1 3
  mknod -m 444 "$1/dev/urandom" c 1 9
}

unpacked=$(cache_dir)/identity-servers
fetch_once "$unpacked" fill
printf '%s\n' "$unpacked"
