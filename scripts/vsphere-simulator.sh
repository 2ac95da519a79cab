#!/bin/sh
# Print the path of govmomi's vSphere simulator. Debian has it only as a Go library, so it is compiled the first time.
set -eu
. "$(dirname -- "$0")/lib.sh"

source=$ROOT/tests/lib/vsphere/simulator.go
built=$(cache_dir)/vsphere-simulator-$(sha256sum "$source" | cut -c1-8)

build() {
  tools=$1/tools
  "$ROOT/scripts/unpack.sh" "$tools" golang-1.24-go golang-1.24-src \
    golang-github-vmware-govmomi-dev golang-github-google-uuid-dev
  # Inlining and debug information would take much of the time.
  GOROOT=$tools/usr/lib/go-1.24 GOPATH=$tools/usr/share/gocode GOCACHE=${GOCACHE:-$tools/cache} \
    GO111MODULE=off GOPROXY=off GOTOOLCHAIN=local CGO_ENABLED=0 GOGC=400 \
    "$tools/usr/lib/go-1.24/bin/go" build -trimpath -gcflags='all=-l -dwarf=false' -ldflags='-s -w' \
    -o "$1/simulator" "$source"
  rm -rf "$tools"
}

fetch_once "$built" build
printf '%s\n' "$built/simulator"
