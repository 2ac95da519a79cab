#!/bin/sh
# Add Microsoft's certificates of 2023 to the UEFI variables that new VMs with Secure Boot start from. Debian 13 enrols
# only those of 2011, which have expired, and a current Windows is not signed with them.
#
# usage: add-certificates.sh VARIABLES
set -eu

certificates=/usr/lib/python3/dist-packages/virt/firmware/certs
microsoft=77fa9abd-0359-4d32-bd60-28f4e78f784b

virt-fw-vars --loglevel warning --input "$1" --output "$1.new" \
  --add-kek $microsoft $certificates/MicrosoftCorporationKEK2KCA2023.pem \
  --add-db $microsoft $certificates/WindowsUEFICA2023.pem \
  --add-db $microsoft $certificates/MicrosoftUEFICA2023.pem
mv "$1.new" "$1"
