#!/bin/sh
# Print the directory with OpenTofu, ansible-core, Ruff and mypy. Debian lacks two of them, so they come from conda-forge.
set -eu
. "$(dirname -- "$0")/lib.sh"

tofu=1.11.5 ansible=2.20.3 ruff=0.16.9 mypy=1.20.0
unpacked=$(cache_dir)/automation-$tofu-$ansible-$ruff-$mypy

fetch() {
  command -v micromamba >/dev/null || die "the tests of Terraform and Ansible need micromamba to fetch them; install it"
  micromamba create --quiet --yes --root-prefix "$1/mamba" --prefix "$1/env" --relocate-prefix "$unpacked/env" \
    --override-channels --channel conda-forge "opentofu=$tofu" "ansible-core=$ansible" "ruff=$ruff" "mypy=$mypy" ||
    die "OpenTofu and Ansible cannot be downloaded from conda-forge"
  rm -rf "$1/mamba"
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/env/bin"
