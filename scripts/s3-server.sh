#!/bin/sh
# Print the path of SeaweedFS, an S3 server with Object Lock. Debian has no package of it, so it comes from conda-forge.
set -eu
. "$(dirname -- "$0")/lib.sh"

version=4.18
unpacked=$(cache_dir)/seaweedfs-$version

fetch() {
  command -v micromamba >/dev/null || die "the tests of backups to S3 need micromamba to fetch SeaweedFS; install it"
  micromamba create --quiet --yes --no-deps --root-prefix "$1/mamba" --prefix "$1/mamba/env" \
    --override-channels --channel conda-forge "seaweedfs=$version" || die "SeaweedFS cannot be downloaded from conda-forge"
  cp "$1/mamba/env/bin/weed" "$1/weed"
  rm -rf "$1/mamba"
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/weed"
