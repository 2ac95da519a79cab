#!/bin/sh
# Print the directory with Packer and talosctl, from conda-forge. This Packer still contains the qemu builder.
set -eu
. "$(dirname -- "$0")/lib.sh"

packer=1.9.5 talosctl=1.12.6
unpacked=$(cache_dir)/provisioning-$packer-$talosctl

fetch() {
  command -v micromamba >/dev/null || die "the tests of Packer and Talos need micromamba to fetch them; install it"
  micromamba create --quiet --yes --root-prefix "$1/mamba" --prefix "$1/env" --relocate-prefix "$unpacked/env" \
    --override-channels --channel conda-forge "packer=$packer" "talosctl=$talosctl" ||
    die "Packer and talosctl cannot be downloaded from conda-forge"
  rm -rf "$1/mamba"
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/env/bin"
