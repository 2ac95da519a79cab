#!/bin/sh
# Print the path of systemd-boot as the next Debian has it.
#
# Since version 258 it restarts the machine when an entry on trial cannot be
# started (loader.conf(5), reboot-on-error). With Debian 13's, 257, a machine whose
# new kernel is damaged stays in its firmware until somebody resets it. This can go
# when the image is made of a Debian with systemd 258 or later.
#
# The version is fixed, since others may behave differently: 260 brought a choice in
# the boot menu that no earlier one knew. A mirror keeps only the newest of Debian's
# next release: where it has gone on, that one is taken, and the build says so.
# A release is refused then.
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

version=262-1
suite=forky
apt=$(cache_dir)/apt-$suite
unpacked=$(cache_dir)/boot-loader-$version

if [ ! -d "$unpacked" ]; then
  apt_update
  rm -f "$apt/download"/systemd-boot-efi_*.deb
  cd "$apt/download"
  if ! apt_private download "systemd-boot-efi=$version" >/dev/null 2>&1; then
    apt_private download systemd-boot-efi >&2 || die "systemd-boot cannot be downloaded from the Debian mirror"
    say "the mirror no longer has systemd-boot $version, which is tested: taking $(echo systemd-boot-efi_*.deb)" >&2
  fi
  rm -rf "$unpacked.new"
  dpkg -x "$apt/download"/systemd-boot-efi_*.deb "$unpacked.new"
  mv "$unpacked.new" "$unpacked"
fi
loader=$unpacked/usr/lib/systemd/boot/efi/systemd-bootx64.efi
if [ -n "${LQX_RELEASE:-}" ] && ! grep -qF "LoaderInfo: systemd-boot $version " "$loader"; then
  die "a release needs systemd-boot $version: test the mirror's version, and name it in scripts/boot-loader.sh"
fi
echo "$loader"
