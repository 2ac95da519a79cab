import { appendFileSync, mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Everything in which a host in a container differs from an installed one. These files lie over the image; the product
 * knows nothing of them. In the host, `/lab/shared` is the same directory for all hosts and the lab, and `/lab/host` is
 * the host's own.
 */
export interface StandIn {
  /** What a container lacks, and what it has instead. */
  what: string
  /** The files in rotation that run the real thing. */
  coveredBy: readonly string[]
  /** Content by path. Those that begin with `#!` are executable; several for one path are joined. */
  files?: Record<string, string>
  /** Units that never start. */
  masked?: readonly string[]
  /** Shell commands that run before any unit of the product. */
  atBoot?: string
  /** Errors that this causes in the journal. */
  journal?: readonly RegExp[]
}

export const WATCHDOG_SECONDS = 10
/** The only NFS export that hosts can mount (share.ts). Tests have one on each of several other ports. */
export const SHARE = { server: '10.0.2.2', port: 2049, path: '/vms' }

const UNITS = 'etc/systemd/system'
export const script = (text: string) => `#!/bin/sh\nset -eu\n${text.trim()}\n`
/** A unit that succeeds without doing its work. */
const idle = (unit: string) => ({ [`${UNITS}/${unit}.d/lab.conf`]: '[Service]\nExecStart=\nExecStart=/usr/bin/true\n' })

/** In place of the script that installs updates. `kernel` is the path of the file that a boot partition would have. */
export const withoutBootLoader = (kernel: string): string =>
  script(`
  if [ "$1" = share ]; then
    exec install -D ${kernel} /var/lib/limiquantix/netboot/limiquantix.efi
  fi
  [ "$1" = status ]
  . /usr/lib/os-release
  printf 'running %s\\nkernel limiquantix_%s.efi\\n' "$IMAGE_VERSION" "$IMAGE_VERSION"`)

export const STAND_INS: readonly StandIn[] = [
  {
    what: 'No firmware, boot loader or disks: /var is a directory, and the local pool is XFS in a file.',
    coveredBy: ['appliance', 'update', 'mirror'],
    masked: [
      'systemd-growfs@.service',
      'limiquantix-esp.service',
      'limiquantix-boot-menu.service',
      'limiquantix-assemble-mirror.service',
      'limiquantix-health-uncounted.service',
    ],
    files: {
      'usr/lib/limiquantix/update': withoutBootLoader('/lab/limiquantix.efi'),
    },
    journal: [/^libvirtd: .*(dmi\/id|dmidecode)/],
    // Those of the build machine, which the host could list but not open.
    atBoot: 'for each in block class/block dev/block; do mount -t tmpfs -o ro tmpfs /sys/$each; done',
  },
  {
    what: 'No SMBIOS: the system UUID is a file. A BMC is a mock of Redfish and `ipmi_sim`, which end and boot the container.',
    coveredBy: ['hardware'],
    files: { [`${UNITS}/limiquantixd.service.d/dmi.conf`]: '[Service]\nEnvironment=SYS_CLASS_DMI=/lab/host\n' },
  },
  {
    what: "No screen, keyboard or serial port: tests read the console's text from its file. The power button is a signal.",
    coveredBy: ['appliance', 'console'],
    masked: ['limiquantix-keyboard.service', 'limiquantix-menu@.service'],
  },
  {
    what: "The kernel's settings are the build machine's and read-only, except for those of the network and the host name.",
    coveredBy: ['appliance'],
    atBoot: `
      mount --mkdir -t proc proc /run/lab-proc
      mount --bind /run/lab-proc/sys/kernel/hostname /proc/sys/kernel/hostname
      umount /run/lab-proc`,
  },
  {
    what: "The CPUs and the memory are the build machine's. `make run` shows each host its share, through files.",
    coveredBy: ['appliance'],
    atBoot: `
      for file in /proc/cpuinfo /proc/meminfo /sys/devices/system/cpu/online; do
        [ ! -e /lab/host/\${file##*/} ] || mount --bind /lab/host/\${file##*/} $file
      done`,
  },
  {
    what: "The clock is the build machine's, and is never set.",
    coveredBy: ['host'],
    masked: ['systemd-timesyncd.service'],
    journal: [/org\.freedesktop\.timesync1/],
  },
  {
    what: 'No KVM, AppArmor or control groups for guests: QEMU emulates them, unconfined.',
    coveredBy: ['appliance', 'guests'],
    files: {
      ...idle('limiquantix-apparmor.service'),
      'etc/libvirt/qemu.conf': 'security_driver = "none"\ncgroup_controllers = []\nnamespaces = []\n',
    },
    journal: [
      /^libvirtd: Unable to open \/dev\/kvm/,
      // systemd-machined cannot register a guest, and so does not know it when a restarted libvirt asks.
      /^libvirtd: error from service: .*(FileNotFound|NoMachineForPID)/,
    ],
  },
  {
    what: 'No network card: the script of the uplink is shown a virtual interface as one.',
    coveredBy: ['appliance', 'host', 'hardware'],
    files: {
      [`${UNITS}/limiquantix-uplink.service.d/lab.conf`]: '[Service]\nEnvironment=SYS_CLASS_NET=/run/lab-cards\n',
    },
    atBoot: `
      mkdir -p /run/lab-cards/eth0/device
      ln -s /sys/class/net/eth0/type /sys/class/net/eth0/address /sys/class/net/eth0/carrier /run/lab-cards/eth0/
      sysctl --quiet net.ipv6.conf.eth0.disable_ipv6=1 net.ipv4.conf.eth0.arp_ignore=8
      sysctl --quiet net.ipv6.conf.mesh0.disable_ipv6=1 net.ipv4.conf.mesh0.arp_ignore=8
      # A port of the kernel's switch receives nothing itself.
      nft 'add table netdev lab; add chain netdev lab card { type filter hook ingress device eth0 priority 0; policy drop; }'`,
  },
  {
    what: 'Spare network cards, which a test may add, are virtual interfaces too.',
    coveredBy: ['host-networks'],
    files: { [`${UNITS}/limiquantixd.service.d/cards.conf`]: '[Service]\nEnvironment=SYS_CLASS_NET=/run/lab-cards\n' },
    atBoot: `
      for card in eth1 eth2; do
        [ -e /sys/class/net/$card ] || continue
        mkdir -p /run/lab-cards/$card/device
        for file in type address carrier; do ln -s /sys/class/net/$card/$file /run/lab-cards/$card/; done
        nft "add chain netdev lab $card { type filter hook ingress device $card priority 0; policy drop; }"
      done`,
  },
  {
    what: "No kernel module for Open vSwitch: it switches in user space, and completes the packets' checksums there. Gateways reject offloaded TCP segments as too large.",
    coveredBy: ['appliance', 'kernel/overlay'],
    files: {
      'usr/sbin/ovs-vsctl': script(`
        previous=
        for argument; do
          [ "$previous" != add-br ] || set -- "$@" -- set bridge "$argument" datapath_type=netdev
          previous=$argument
        done
        exec /usr/bin/ovs-vsctl "$@"`),
      [`${UNITS}/ovs-vswitchd.service.d/lab.conf`]:
        '[Service]\nExecStartPre=/usr/bin/ovs-vsctl --no-wait set Open_vSwitch . other_config:userspace-tso-enable=true\n',
      'usr/lib/limiquantix/dhcp-checksums': script(''),
    },
    journal: [/^ovs-vswitchd: .*dpif_netdev\|ERR\|(error receiving data from|Dropped \d+ log messages)/],
  },
  {
    what: "Connection tracking in user space ignores TCP sequence numbers, as the kernel's does for connections that it picks up.",
    coveredBy: ['kernel/overlay'],
    files: {
      [`${UNITS}/limiquantix-ovn-controller.service.d/lab.conf`]:
        '[Service]\nExecStartPre=-+/usr/bin/ovs-appctl dpctl/ct-disable-tcp-seq-chk\n',
    },
  },
  {
    what: 'No WireGuard: the mesh is a second cable, unencrypted, which is pulled together with the first. VPNs use wireguard-go.',
    coveredBy: ['kernel/overlay'],
    files: {
      'usr/sbin/wg': script('[ "$2" = lqx-mesh ] || exec /usr/bin/wg "$@"'),
      [`${UNITS}/limiquantix-vpn@.service.d/lab.conf`]: '[Service]\nPrivateDevices=no\nReadWritePaths=/run/wireguard\n',
      'etc/tmpfiles.d/lab-wireguard.conf': 'd /run/wireguard 0700\n',
      // Tunnels in user space have to begin at a bridge of Open vSwitch.
      'usr/sbin/ip': script(`
        case $* in
        'link add dev lqx-mesh type wireguard')
          /usr/bin/ip link set mesh0 up
          exec ovs-vsctl --may-exist add-br "$4" -- --may-exist add-port "$4" mesh0 ;;
        'link add dev '*' type wireguard') exec /lab/wireguard-go "$4" ;;
        'link delete dev lqx-mesh') exec ovs-vsctl del-br "$4" ;;
        esac
        exec /usr/bin/ip "$@"`),
    },
  },
  {
    what: "No watchdog or kernel reset: both are pipes to the lab's process, which ends the container and boots it.",
    coveredBy: ['watchdog', 'kernel/high-availability'],
    files: {
      'etc/systemd/system.conf.d/lab.conf': '[Manager]\nRuntimeWatchdogSec=0\nRebootWatchdogSec=0\n',
      'usr/lib/limiquantix/watchdog': script(''),
      [`${UNITS}/limiquantix-guard.service.d/lab.conf`]:
        '[Service]\nEnvironment=SYS_CLASS_WATCHDOG=/lab/watchdogs SYSRQ_TRIGGER=/lab/host/sysrq\n',
      'lab/watchdogs/watchdog0/identity': 'Software Watchdog\n',
      'lab/watchdogs/watchdog0/options': '0x8180\n',
      'lab/watchdogs/watchdog0/timeout': `${WATCHDOG_SECONDS}\n`,
    },
    atBoot: 'ln -s /lab/host/watchdog /dev/watchdog0',
  },
  {
    what: 'No device mapper or RBD client. Tests of Ceph add a layer (ceph.ts) in which disks are files, and write through librados.',
    coveredBy: ['kernel/ceph', 'kernel/ceph-hosts'],
  },
  {
    what: 'No NFS client: an export is a directory that all hosts share, which keeps working when a cable is pulled.',
    coveredBy: ['kernel/network-storage', 'live-migration', 'kernel/high-availability'],
    files: {
      'etc/libvirt/qemu.conf': 'shared_filesystems = ["/run/limiquantix-pools"]\n',
      'usr/sbin/mount.nfs': script(`
        port=$(echo "$*" | sed -n 's/.*[ ,]port=\\([0-9]*\\).*/\\1/p')
        [ -n "$port" ] || [ "$1" != ${SHARE.server}:${SHARE.path} ] || port=${SHARE.port}
        if [ ! -d "/lab/shared/exports/\${port:-none}" ]; then
          echo "a host in a container can only use ${SHARE.server}:${SHARE.path}" >&2
          exit 32
        fi
        # Without the option, systemd would order it like a local file system.
        exec mount --bind -o _netdev "/lab/shared/exports/$port" "$2"`),
    },
  },
]

const BOOT_UNIT = `[Unit]
DefaultDependencies=no
Before=local-fs-pre.target ovsdb-server.service
Wants=local-fs-pre.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/lab/at-boot
`

/** Writes the stand-ins as a layer of the root file system. */
export function writeStandIns(layer: string): void {
  const at = (path: string) => {
    mkdirSync(dirname(join(layer, path)), { recursive: true })
    return join(layer, path)
  }
  const write = (path: string, text: string) =>
    appendFileSync(at(path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 })
  for (const { files = {}, masked = [] } of STAND_INS) {
    for (const [path, text] of Object.entries(files)) write(path, text)
    for (const unit of masked) symlinkSync('/dev/null', at(`${UNITS}/${unit}`))
  }
  write('lab/at-boot', script(STAND_INS.flatMap(({ atBoot }) => atBoot ?? []).join('\n')))
  write(`${UNITS}/lab.service`, BOOT_UNIT)
  symlinkSync('../lab.service', at(`${UNITS}/sysinit.target.wants/lab.service`))
  for (const name of ['repository', 'shared', 'host']) mkdirSync(at(`lab/${name}`))
}
