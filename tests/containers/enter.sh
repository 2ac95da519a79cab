#!/bin/sh
# Run a command, or a shell, in a host of a container test that is running.
#
# usage: enter.sh HOST [COMMAND...]     HOST is the name of its artifacts, such as overlay-bravo
set -eu

host=${1:?name a host}
shift
groups=$(findmnt --noheadings --output TARGET --types cgroup2 | head -n 1)
init=$(cat "$groups"/limiquantix-lab-*/"$host"/*/payload/init.scope/cgroup.procs | sort -n | head -n 1)
[ $# -gt 0 ] || set -- bash
exec nsenter --target="${init:?no such host runs}" --mount --pid --net --uts --ipc --time --root --wd \
  env PATH=/usr/sbin:/usr/bin "$@"
