/** The exit code with which the script says that it has changed nothing. Its output is the reason. */
export const UNTOUCHED = 64

/**
 * Extends the last partition of the disk whose serial number is `$1`, a logical volume on it, and their file system. It
 * checks the layout and its programs before it changes anything, and running it again is harmless.
 */
export const EXTEND_SCRIPT = String.raw`set -eu
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
refuse() { echo "$1"; exit ${UNTOUCHED}; }
need() { command -v "$1" >/dev/null || refuse "The guest lacks the program $1."; }
need lsblk
disk=$(lsblk -dnro KNAME,SERIAL | awk -v serial="$1" '$2 "" == serial "" { print $1 }')
[ "$(echo $disk | wc -w)" = 1 ] || refuse "The guest has no single disk with the serial number $1."
last=$(grep -H . /sys/block/$disk/$disk*/start 2>/dev/null | sort -t: -k2 -n | tail -n 1 | cut -d/ -f5)
device=/dev/$([ -n "$last" ] && echo "$last" || echo "$disk")
if [ -n "$last" ]; then
  need growpart
  number=$(cat /sys/block/$disk/$last/partition)
  [ "$(lsblk -dnro PTTYPE /dev/$disk)" = gpt ] || [ "$number" -le 4 ] || refuse "$device is a logical partition."
fi

target=$device
if [ "$(lsblk -dnro FSTYPE "$device")" = LVM2_member ]; then
  need lvm
  target=$(lsblk -nrpo NAME,TYPE,MOUNTPOINT "$device" | awk '$2 == "lvm" && $3 ~ /^\// { print $1 }')
  [ "$(echo $target | wc -w)" = 1 ] || refuse "$device does not have exactly one mounted logical volume."
  [ "$(lvm lvs --noheadings -o lv_layout "$target" | xargs)" = linear ] || refuse "$target is not a linear volume."
fi
type=$(lsblk -dnro FSTYPE "$target")
mount=$(findmnt -nfo TARGET -S "$target") || refuse "$target is not mounted."
case $type in
  ext[34]) need resize2fs ;;
  xfs) need xfs_growfs ;;
  *) refuse "$target has the file system $type." ;;
esac

[ ! -w /sys/block/$disk/device/rescan ] || echo 1 >/sys/block/$disk/device/rescan
# growpart ends with 1 when the partition fills the disk.
[ -z "$last" ] || growpart /dev/$disk "$number" >&2 || [ $? = 1 ]
if [ "$target" != "$device" ]; then
  extents() { lvm pvs --noheadings -o pv_pe_count "$device"; }
  before=$(extents)
  lvm pvresize "$device" >&2
  # Extents that were free before may be meant for something else.
  gained=$(($(extents) - before))
  [ "$gained" = 0 ] || lvm lvextend -l "+$gained" "$target" "$device" >&2
fi
if [ "$type" = xfs ]; then xfs_growfs -d "$mount"; else resize2fs "$target"; fi >&2
echo "$mount has $(df -hP "$mount" | awk 'END { print $2 }') now"
`
