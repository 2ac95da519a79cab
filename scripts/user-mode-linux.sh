#!/bin/sh
# Print the path of User Mode Linux, a kernel that runs as a process, for the hosts of tests/kernel. It is built from
# Debian's sources when it is not in the cache, which takes about half an hour of CPU time.
set -eu
. "$(dirname -- "$0")/lib.sh"
. "$ROOT/scripts/trixie.sh"

# That of the image is too old: only since 6.16 does it catch system calls without ptrace.
package=linux-source-7.3
config=$ROOT/tests/kernel/lab/kernel.config
built=$(cache_dir)/user-mode-linux-$(cat "$config" "$0" | sha256sum | cut -c 1-8)

build() {
  cd "$1"
  command -v gcc >/dev/null || die "gcc is missing; install build-essential"
  extract_native "$1/tools" bc bison flex m4
  mkdir -p lists/partial
  BACKPORTS=yes "$ROOT/scripts/apt-sources.sh" "$suite" >debian.sources
  mkdir -p "$apt/cache"
  for command in update "download $package"; do
    # shellcheck disable=SC2086 # a list of words
    apt_private -o "Dir::Etc::sourcelist=$1/debian.sources" -o "Dir::State::lists=$1/lists" -o Dir::Cache::pkgcache= $command
  done
  dpkg-deb --fsys-tarfile "$package"_*.deb | tar -xO "./usr/src/$package.tar.xz" | tar -xJ
  export PATH="$1/tools/usr/bin:$PATH" M4="$1/tools/usr/bin/m4" BISON_PKGDATADIR="$1/tools/usr/share/bison"
  make -s -C "$package" ARCH=um KCONFIG_ALLCONFIG="$config" allnoconfig
  missing=$(grep ^CONFIG "$config" | grep -vxFf "$package/.config") && die "the kernel does not take $missing"
  make -s -C "$package" ARCH=um -j "$(nproc)" linux
  cp "$package/linux" linux
  find . -mindepth 1 -maxdepth 1 ! -name linux -exec rm -rf {} +
}

fetch_once "$built" build
printf '%s\n' "$built/linux"
