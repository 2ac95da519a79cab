# shellcheck shell=sh
# Shared by the scripts beside it; source it, do not run it.

# Print one clear sentence and stop.
die() {
  printf 'limiquantix: %s\n' "$*" >&2
  exit 1
}

# Progress for the person who waits.
say() {
  printf '==> %s\n' "$*"
}

# The directory that holds what can be built again but is slow to build:
# package caches, the tools tree, mkosi itself.
cache_dir() {
  printf '%s\n' "${LQX_CACHE_DIR:-$ROOT/build/cache}"
}

# fetch_once DIRECTORY COMMAND [ARGUMENT...]: unless DIRECTORY exists, run `COMMAND NEW ARGUMENT...` to fill the empty
# directory NEW, which then gets that name. Concurrent callers wait, and an interrupted run is repeated.
fetch_once() (
  target=$1 fill=$2
  shift 2
  mkdir -p "$(dirname -- "$target")"
  exec 9>"$target.lock"
  flock 9
  [ ! -d "$target" ] || exit 0
  say "fetching ${target##*/}" >&2
  rm -rf "$target.new"
  mkdir "$target.new"
  "$fill" "$target.new" "$@" >&2
  mv "$target.new" "$target"
)

# extract_native DIRECTORY PACKAGE...: packages of this machine's own Debian, with the dependencies that it lacks.
extract_native() (
  directory=$1
  shift
  mkdir -p "$directory/packages/partial"
  # Only the directory changes. With dpkg's lock, this would fail while any other apt-get runs.
  apt-get -qq -y --no-install-recommends --download-only --reinstall -o APT::Sandbox::User=root -o Debug::NoLocking=1 \
    -o "Dir::Cache::archives=$directory/packages" install "$@" || die "$* cannot be downloaded; run apt-get update"
  for package in "$directory"/packages/*.deb; do dpkg -x "$package" "$directory"; done
)

# extract_with_dependencies DIRECTORY PACKAGE...: packages of Debian 13, with everything that they depend on.
extract_with_dependencies() (
  directory=$1
  shift
  "$ROOT/scripts/trixie-packages.sh" "$directory/packages" "$@"
  for package in "$directory"/packages/*.deb; do dpkg -x "$package" "$directory"; done
  rm -rf "$directory/packages"
)

# key_source KEY: how mkosi loads a private key, which is a file or a pkcs11: URI.
key_source() {
  case $1 in
  pkcs11:*) echo provider:pkcs11 ;;
  *) echo file ;;
  esac
}

# The PKCS #11 module among the tools that connects to the server at P11_KIT_SERVER_ADDRESS.
# shellcheck disable=SC2034 # used by the scripts that source this
PKCS11_CLIENT=/usr/lib/x86_64-linux-gnu/pkcs11/p11-kit-client.so

ROOT=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
