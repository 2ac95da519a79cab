#!/bin/sh
# Run a program of the tools that build the image, with their libraries. This machine's own may be too old.
#
# usage: tool.sh PATH [ARGUMENT...]
set -eu
. "$(dirname -- "$0")/lib.sh"

tools=$("$ROOT/scripts/tools-tree.sh")
libraries=$tools/usr/lib/x86_64-linux-gnu
program=$tools${1:?a program is needed}
shift

export OPENSSL_CONF=/dev/null OPENSSL_MODULES="$libraries/ossl-modules" PKCS11_PROVIDER_MODULE="$tools$PKCS11_CLIENT"
exec "$tools/lib64/ld-linux-x86-64.so.2" --library-path "$libraries:$libraries/systemd" "$program" "$@"
