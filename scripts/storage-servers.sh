#!/bin/sh
# Print the directory into which an NFS server (nfs-ganesha) and an iSCSI target (tgt)
# are unpacked, with the libraries that this computer lacks. They are never installed:
# that would start both, for everybody.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/storage-servers
fetch_once "$unpacked" extract_native nfs-ganesha nfs-ganesha-vfs tgt
printf '%s\n' "$unpacked"
