#!/bin/sh
# List the certificates in a file of UEFI variables, and fail unless it has all that guests are signed with.
#
# usage: check-certificates.sh VARIABLES
set -eu

found=$(virt-fw-vars --loglevel warning --input "$1" --print --verbose |
  sed -n '/^name=/{s/^name=\([^ ]*\).*/\1/;h};/^ *subject /{s/.*CN=//;G;s/\(.*\)\n\(.*\)/\2: \1/p}')
echo "$found"

# Older installation media and Linux distributions still need those of 2011. Firmware ignores that they have expired.
for needed in \
  'KEK: Microsoft Corporation KEK CA 2011' 'KEK: Microsoft Corporation KEK 2K CA 2023' \
  'db: Microsoft Windows Production PCA 2011' 'db: Windows UEFI CA 2023' \
  'db: Microsoft Corporation UEFI CA 2011' 'db: Microsoft UEFI CA 2023'; do
  if ! echo "$found" | grep -qxF "$needed"; then
    echo "$1 lacks the certificate \"$needed\"" >&2
    exit 1
  fi
done
