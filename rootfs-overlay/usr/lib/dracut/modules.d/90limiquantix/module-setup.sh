#!/bin/bash
# shellcheck disable=SC2154 # moddir, initdir and systemdsystemunitdir are dracut's
# The appliance's part of the initrd: create missing partitions, mount the state
# partition as /var and bind the writable parts of /etc, all before the system
# proper starts, so that nothing in it ever sees the unseeded state. On a CD or
# USB drive, or over the network: find the root, and keep the state in memory.

check() {
  return 0
}

depends() {
  echo systemd
}

installkernel() {
  # Every controller that the image has a driver for, not a choice of them: a host has to start from whatever disk the
  # installer could see. Left out is what needs the driver of a network interface: there is no network in the initrd.
  hostonly='' dracut_instmods -o -P '.*/(mptlan|pata_pcmcia|scsi_debug|scsi/(bnx2fc|bnx2i|csiostor|cxgbi|pcmcia|qedf|qedi)/).*' \
    =drivers/ata =drivers/message/fusion =drivers/mmc =drivers/scsi =drivers/ufs =drivers/usb/host \
    =drivers/usb/storage mtip32xx nvme virtio_blk xen_blkfront
  hostonly='' instmods erofs dm-verity sha256-ssse3 loop ext4 xfs efivarfs \
    vfat nls_cp437 nls_ascii exfat ntfs3 \
    raid1 dm-crypt xts cbc ecb aesni-intel af_alg algif_skcipher algif_hash
}

install() {
  inst_simple /usr/lib/modprobe.d/limiquantix-verity.conf
  inst_multiple systemd-repart mkfs.ext4 mkfs.xfs fsck fsck.ext4 e2fsck \
    mount umount mkdir cp mv rm find sync udevadm chmod dirname systemd-id128 losetup \
    cat ln tr cryptsetup grep sed sort partx readlink lsblk dd
  # Encryption: what opens it, what asks for it, and what talks to the TPM, which
  # systemd loads by name.
  inst_multiple systemd-cryptsetup
  inst_libdir_file 'libtss2-esys.so.*' 'libtss2-mu.so.*' 'libtss2-rc.so.*' 'libtss2-sys.so.*' \
    'libtss2-tcti-device.so.*' 'cryptsetup/libcryptsetup-token-systemd-tpm2.so' 'ossl-modules/*.so'
  # The mirror: assembled by udev when both halves are there, and after half a minute
  # with one.
  inst_multiple mdadm
  inst_simple /etc/mdadm/mdadm.conf
  inst_simple /usr/lib/modprobe.d/limiquantix-md.conf
  inst_rules 63-md-raid-arrays.rules 64-md-raid-assembly.rules
  inst_simple "$systemdsystemunitdir/mdadm-last-resort@.service"
  inst_simple "$systemdsystemunitdir/mdadm-last-resort@.timer"
  inst_script "$moddir/unlock.sh" /usr/lib/limiquantix/unlock
  inst_simple "$moddir/limiquantix-unlock.service" "$systemdsystemunitdir/limiquantix-unlock.service"
  inst_simple "$moddir/state-device.conf" \
    "$systemdsystemunitdir/dev-limiquantix-state.device.d/10-limiquantix.conf"
  inst_script /usr/lib/limiquantix/own-disk
  inst_simple /usr/lib/udev/rules.d/62-limiquantix-own.rules
  inst_simple /usr/lib/udev/rules.d/66-limiquantix-volumes.rules
  inst_script "$moddir/persist.sh" /usr/lib/limiquantix/persist
  inst_script /usr/lib/systemd/system-generators/limiquantix-live
  inst_simple "$moddir/limiquantix-medium@.service" "$systemdsystemunitdir/limiquantix-medium@.service"
  inst_simple "$moddir/65-limiquantix-medium.rules" /usr/lib/udev/rules.d/65-limiquantix-medium.rules
  inst_script "$moddir/iso-file.sh" /usr/lib/limiquantix/iso-file
  inst_simple "$moddir/limiquantix-iso-file.service" "$systemdsystemunitdir/limiquantix-iso-file.service"
  inst_script "$moddir/netboot.sh" /usr/lib/limiquantix/netboot
  inst_simple "$moddir/limiquantix-netboot.service" "$systemdsystemunitdir/limiquantix-netboot.service"
  # Prompts, and the reason for a failed boot, on every console.
  inst_multiple od sleep stty timeout
  inst_script /usr/lib/limiquantix/consoles
  inst_script /usr/lib/limiquantix/boot-report
  inst_simple "$moddir/emergency.conf" "$systemdsystemunitdir/emergency.service.d/10-limiquantix.conf"
  inst_simple "$moddir/ask-password.conf" \
    "$systemdsystemunitdir/systemd-ask-password-console.service.d/10-limiquantix.conf"
  inst_simple "$moddir/coldplug.conf" "$systemdsystemunitdir/systemd-udev-trigger.service.d/10-limiquantix.conf"
  # These start programs for each event of a disk, for names that nothing here uses.
  mkdir -p "$initdir/etc/udev/rules.d"
  ln -sf /dev/null "$initdir/etc/udev/rules.d/55-scsi-sg3_id.rules"
  ln -sf /dev/null "$initdir/etc/udev/rules.d/58-scsi-sg3_symlink.rules"
  # Where the boot loader adds what it fetched.
  mkdir -p "$initdir/limiquantix"
  local unit
  for unit in limiquantix-own-disk.service limiquantix-disk.service sysroot-var.mount limiquantix-persist.service \
    limiquantix-serial-ports.service limiquantix-boot-report.service; do
    inst_simple "$moddir/$unit" "$systemdsystemunitdir/$unit"
    systemctl -q --root "$initdir" add-wants initrd-fs.target "$unit"
  done
  # The service cannot start without its state. A failed boot shows the reason, and rolls an update back.
  systemctl -q --root "$initdir" add-requires initrd-fs.target sysroot-var.mount
}
