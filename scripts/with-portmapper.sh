#!/bin/sh
# Run a server of NFS 3 beside rpcbind, through which its clients find it. For root, in namespaces for the network and for
# mounts.
#
# usage: with-portmapper.sh RPCBIND SERVER...
set -eu

mount -t tmpfs tmpfs /run
# rpcbind changes to this user, which only its installation would create.
{ cat /etc/passwd && echo '_rpc:x:65534:65534::/run:/bin/false'; } >/run/passwd
mount --bind /run/passwd /etc/passwd
# It returns when it listens, and ends with the namespace of processes.
"$1"
shift
exec "$@"
