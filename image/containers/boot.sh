#!/bin/sh
# Boot a host as a container, and stay until it is off. This does the work of firmware and initrd. It needs a mount
# namespace of its own, in a lab (lab.sh).
#
# usage: boot.sh NAME NUMBER TOOLS LAYERS ARGUMENT...
#
# NUMBER is the last part of its address. TOOLS is the tree that built the image, with the systemd-nspawn of the image's
# release. LAYERS are directories that make its root file system, the topmost first. Arguments are for systemd-nspawn,
# whose exit code 133 asks for a reboot.
set -eu

name=$1 number=$2 tools=$3 layers=$4
shift 4
host=/run/lab/hosts/$name
root=$host/root
repository=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)

# Processes of the previous boot may still be ending in its group.
group=/sys/fs/cgroup/$name/$$
mkdir -p "$group" "$root"
echo $$ >"$group/cgroup.procs"

mount -t overlay -o "ro,lowerdir=$layers" overlay "$root"
mount --bind "$host/var" "$root/var"
mount --bind "$host/local" "$root/srv/local"
for each in run dev; do mount -t tmpfs tmpfs "$root/$each"; done
chroot "$root" sh -s '' <"$repository/rootfs-overlay/usr/lib/dracut/modules.d/90limiquantix/persist.sh"
umount "$root/run" "$root/dev"

for switch in lan mesh; do
  ip link delete "$switch-$number" 2>/dev/null || true
  ip link add "$switch-$number" type veth peer name "in-$switch-$number" address "52:54:00:00:02:$number"
  ip link set "$switch-$number" addrgenmode none master "$switch"
  [ -e "$host/unplugged" ] || ip link set "$switch-$number" up
done

# Two spare interfaces, if the test has added a switch for them (switches.ts).
if [ -e /sys/class/net/san ]; then
  for card in 1 2; do
    cable=san$card-$number
    ip link delete "$cable" 2>/dev/null || true
    ip link add "$cable" mtu 9000 type veth peer name "in-$cable" address "52:54:00:00:1$card:$number"
    ip link set "$cable" addrgenmode none master san up
    set -- "$@" --network-interface="in-$cable:eth$card"
  done
fi

# For post-copy. On a host, libvirt gives each QEMU this device in a namespace of its own.
minor=$(awk '$2 == "userfaultfd" { print $1 }' /proc/misc)
if [ -n "$minor" ]; then
  mount --mkdir -t tmpfs -o mode=700 tmpfs "$host/devices"
  mknod -m 666 "$host/devices/userfaultfd" c 10 "$minor"
  set -- "$@" --bind="$host/devices/userfaultfd:/dev/userfaultfd"
fi

# That tells systemd-nspawn not to wait for udev, which does not run in a lab.
mount -o remount,bind,ro /sys

# Without these capabilities it cannot open this computer's disks or watchdog, set its clock, or load modules.
libraries=$tools/usr/lib/x86_64-linux-gnu
exec "$tools/lib64/ld-linux-x86-64.so.2" --library-path "$libraries:$libraries/systemd" "$tools/usr/bin/systemd-nspawn" \
  --boot --directory="$root" --machine="$name" --keep-unit --register=no --settings=no --link-journal=no \
  --resolv-conf=off --timezone=off --console=read-only \
  --drop-capability=CAP_MKNOD,CAP_SYS_TIME,CAP_SYS_RAWIO,CAP_SYS_MODULE --capability=CAP_IPC_LOCK \
  --network-interface="in-lan-$number:eth0" --network-interface="in-mesh-$number:mesh0" "$@"
