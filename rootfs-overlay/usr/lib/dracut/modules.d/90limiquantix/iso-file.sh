#!/bin/sh
# Wait for the root of a live system. It is on the medium, unless the ISO was copied to a drive as a file (Ventoy and GRUB
# start it from there): then the ISO is searched for, and a loop device shows it as a disk.
#
# usage: iso-file
#
# When nothing is found, all consoles say how to write the ISO to a drive. A drive that is attached later is looked at too.
set -eu

consoles=${CONSOLES:-/usr/lib/limiquantix/consoles}
# The installer never offers the disk that is mounted here (installer/disks.ts).
mount=${RUN_DIR:-/run}/limiquantix/medium

root=
read -r line <"${CMDLINE:-/proc/cmdline}"
for word in $line; do
  case $word in
  systemd.verity_root_data=*) root=${word#*=} ;;
  esac
done

# Nothing is written to what may be a disk with somebody's data, not even what a journal holds.
mount_file_system() {
  case $2 in
  vfat) set -- "$1" vfat ro,utf8 ;;
  exfat) set -- "$1" exfat ro ;;
  ntfs) set -- "$1" ntfs3 ro ;;
  # Some file systems ask for a panic when they find an error, and without its journal this one may have some.
  ext4) set -- "$1" ext4 ro,noload,errors=continue ;;
  *) return 1 ;;
  esac
  mkdir -p "$mount"
  mount -t "$2" -o "$3,nosuid,nodev,noexec" "$1" "$mount"
}

# Another ISO of ours may lie beside it: only the one that was started has this root.
attach() {
  # The name of the volume, where ISO 9660 has it.
  [ "$(dd if="$1" bs=1 skip=32808 count=11 status=none | tr -d '\0')" = LIMIQUANTIX ] || return 1
  loop=$(losetup --find --show --read-only --partscan --sector-size 512 "$1") || return 1
  # No ISO gets a second try, and udev takes long to probe its partitions on a slow drive.
  udevadm settle --timeout=180 --exit-if-exists="$root" || :
  udevadm wait --timeout=10 "$root" && return
  losetup --detach "$loop"
  return 1
}

attach_from() {
  find "$mount/" -xdev -maxdepth 6 -type f -size +64M -iname '*.iso' >"$mount.files" || :
  while IFS= read -r file; do
    if attach "$file"; then return 0; fi
  done <"$mount.files"
  return 1
}

# When the medium appears while a drive is searched, the start goes on and ends this. What stayed mounted would count as the
# medium, and the installer would not offer its disk. An ISO that is in use keeps its drive mounted.
trap 'umount "$mount" 2>/dev/null || :; exit 0' TERM

seen=' '
search() {
  lsblk --noheadings --raw --paths --output NAME,FSTYPE >"$mount.devices" || :
  while read -r device type; do
    # The medium was slow, and is there now.
    [ ! -e "$root" ] || return 0
    case $seen in *" $device $type "*) continue ;; esac
    seen="$seen$device $type "
    mount_file_system "$device" "$type" || continue
    if attach_from; then return 0; fi
    umount "$mount"
  done <"$mount.devices"
  return 1
}

explain() {
  cat <<'TEXT'

LimiQuantix cannot start: the rest of its ISO is not on any attached drive.

The ISO was probably unpacked onto this USB drive. Write it as an image instead
(this deletes everything on the drive), then start from the drive again:

  Windows   Rufus, and choose "Write in DD Image mode"; or balenaEtcher
  macOS     balenaEtcher
  Linux     dd if=limiquantix.iso of=/dev/sdX bs=4M conv=fsync

Or copy the ISO file itself onto the drive, and start from it again.

TEXT
}

tell() {
  # SIGRTMIN+21: systemd would continue to tell below it what it waits for.
  ${KILL:-kill} -55 1 || :
  explain | "$consoles" write
}

mkdir -p "${mount%/*}"
# Seconds count from when the devices are known that were there at the start: a slow machine takes long for that.
udevadm settle --timeout=180 || :
tries=0
until udevadm wait --timeout=8 "$root"; do
  if search; then break; fi
  tries=$((tries + 1))
  # Some drives take half a minute to appear.
  [ "$tries" != 4 ] || tell
done
rm -f "$mount.files" "$mount.devices"
