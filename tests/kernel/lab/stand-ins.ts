import { script, withoutBootLoader } from '../../../image/containers/stand-ins.ts'

/**
 * Everything in which a host on User Mode Linux differs from an installed one (ADR 212). It boots the initrd and the
 * disk of the image; these files are added to the initrd, and those below `lab/run` end up in `/run`.
 */

/** The directory of the host on the test's side. */
export const OWN = '/run/lab'

/** Built from clock.c, and below /usr, where confined programs may load it. */
export const CLOCK_LIBRARY = 'lib/liblab-clock.so'

const IN_INITRD = `[Unit]
DefaultDependencies=no
Requires=sysroot.mount
After=sysroot.mount
Before=limiquantix-disk.service initrd-fs.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/lab/start
`

const SPARE_SHELL = `[Unit]
DefaultDependencies=no
[Service]
ExecStart=/usr/bin/bash
StandardInput=tty
TTYPath=/dev/ttyS2
KillSignal=SIGHUP
`

/** Data disks are files behind the kernel's SCSI target, which gives them what real ones have: names, and removal. */
const DISKS = script(`
  target=/sys/kernel/config/target
  port=$target/loopback/naa.5001405000000001/tpgt_1
  if [ ! -d $target/core ]; then
    mount -t configfs none /sys/kernel/config
    mkdir -p $port
    echo naa.5001405000000002 >$port/nexus
  fi
  for unit in $port/lun/*; do
    [ -L $unit/disk ] || continue
    device=$(readlink -f $unit/disk)
    set -- ${OWN}/disks/\${device##*/}.*
    [ -e $1 ] || { rm $unit/disk && rmdir $unit $device; }
  done
  for file in ${OWN}/disks/*; do
    [ -e $file ] || continue
    name=\${file##*/}
    device=$target/core/fileio_0/\${name%%.*}
    unit=$port/lun/lun_\${name##*.}
    mkdir -p $device
    echo "fd_dev_name=$file,fd_dev_size=$(cat ${OWN}/sizes/$name)" >$device/control
    [ ! -d $unit ] || continue
    echo 0x$(cat ${OWN}/number)\${name##*.} >$device/wwn/company_id
    echo \${name%%.*} >$device/wwn/vpd_unit_serial
    echo 1 >$device/enable
    mkdir $unit
    ln -s $device $unit/disk
  done`)

export const STAND_INS: Readonly<Record<string, string>> = {
  'etc/systemd/system/lab.service': IN_INITRD,
  'etc/systemd/system/initrd-fs.target.d/lab.conf': '[Unit]\nRequires=lab.service\n',
  'lab/start': script(`
    cp -a /lab/run/. /run/
    mkdir ${OWN}
    mount -t hostfs none ${OWN}
    cp -r ${OWN}/units/. /run/systemd/system/
    layers=
    for each in ${OWN}/layers/*; do [ ! -d $each ] || layers=$layers$each:; done
    [ -z "$layers" ] || mount -t overlay -o ro,lowerdir=$layers/sysroot/usr overlay /sysroot/usr
    mount -t overlay -o ro,lowerdir=/run/lab-etc:/sysroot/etc overlay /sysroot/etc
    /run/lab-disks`),
  'lab/run/lab-etc/ld.so.preload': `/usr/${CLOCK_LIBRARY}\n`,
  'lab/run/lab-disks': DISKS,
  // Everything is built in, but modprobe has no list that says so.
  'lab/run/modprobe.d/lab.conf': 'install softdog /usr/bin/true\n',
  // For whoever looks into a host while a test uses its debug shell.
  'lab/run/systemd/system/debug-shell.service.d/lab.conf': '[Unit]\nWants=spare-shell.service\n',
  'lab/run/systemd/system/spare-shell.service': SPARE_SHELL,
  // It has no SMBIOS.
  'lab/run/systemd/system/limiquantixd.service.d/lab.conf': `[Service]\nEnvironment=SYS_CLASS_DMI=${OWN}\n`,
  // It has no boot loader.
  'lab/run/systemd/system/limiquantix-boot-menu.service': '',
  // It has no screen, and tests read the text of the console from its file.
  'lab/run/systemd/system/limiquantix-keyboard.service': '',
  'lab/run/systemd/system/limiquantix-menu@.service': '',
}

/** Scripts that lie over those of the image. */
export const SCRIPTS = { 'usr/lib/limiquantix/update': withoutBootLoader(`${OWN}/limiquantix.efi`) }
