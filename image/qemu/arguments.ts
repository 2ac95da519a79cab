import type { Firmware } from './firmware.ts'

/** A CD or USB drive that boots before the disk. */
export interface Medium {
  file: string
  /** CDs are read-only; USB drives are writable like real ones. */
  as: 'cd' | 'usb'
}

/**
 * A network segment between two machines, over a port of 127.0.0.1. One machine has it on a second adapter and starts
 * first; the other has only this one. It is separate from QEMU's own network, which would respond to their requests. A
 * `shared` one connects any number of machines, which have no other.
 */
export type Segment = { mac: string } & (
  | { listen: number }
  | { connect: number; bootsFirst: boolean }
  | { shared: number }
)

/** The loopback addresses of both ends of a cable in a shared segment, from the last byte of the machine's MAC address. */
function cableOf(mac: string, port: number) {
  const number = Number.parseInt(mac.slice(-2), 16)
  return { hub: `127.0.1.${number}:${port}`, machine: `127.0.2.${number}:${port}` }
}

/**
 * The hub of a shared segment, with a cable to each of `macs`. A multicast group would return frames to their sender,
 * whose switch would then learn its own guests and routers on the wrong port.
 */
export const sharedSegment = (id: string, port: number, macs: readonly string[]): string[] => [
  ...['-netdev', `hubport,id=${id},hubid=1`],
  ...macs.flatMap((mac, at) => {
    const { hub, machine } = cableOf(mac, port)
    return [
      ...['-netdev', `socket,id=cable${at},udp=${machine},localaddr=${hub}`],
      ...['-netdev', `hubport,id=hub${at},hubid=1,netdev=cable${at}`],
    ]
  }),
]

/** Models of disk controller and network adapter, as in real machines and VMware's; virtio by default. */
export interface Hardware {
  /** OVMF cannot boot from `sas`: it has no driver. */
  disk?: 'nvme' | 'sata' | 'sas'
  networkAdapter?: 'e1000e' | 'igb' | 'vmxnet3'
  /** In place of COM1. The debug shell is on a virtio console then. */
  serialPort?: 'com2' | 'none'
}

export interface MachineOptions {
  /** The disk: qcow2, or raw with a `writeLog`. Booted unless there is a medium. */
  disk: string
  /** An empty file for a log of all writes to the disk, in the format of dm-log-writes. */
  writeLog?: string
  medium?: Medium
  /** Only without `writeLog`, which needs a virtio disk. */
  hardware?: Hardware
  /** Boots from the network first: a directory for TFTP, and the program in it. */
  network?: { tree: string; program: string }
  /** A network segment between two machines. */
  segment?: Segment
  memoryMiB: number
  cpus: number
  accel: 'kvm' | 'tcg'
  /** With `false`, the emulated CPU lacks AMD-V, so that the host has no KVM (adr/0109). */
  emulatedKvm?: boolean
  /** Port on 127.0.0.1 that is forwarded to the appliance's port 443. */
  httpsPort: number
  /** Port on 127.0.0.1 that is forwarded to the appliance's port 80. */
  httpPort?: number
  /** Further forwarded ports on 127.0.0.1. */
  forwards?: readonly { port: number; to: number; address?: string }[]
  /** A root shell on the second serial port, for tests; not part of the image. */
  debugShell?: boolean
  /** Additional kernel command line. */
  kernelArguments?: readonly string[]
  /** systemd credentials by name. */
  credentials?: Readonly<Record<string, string>>
  /** Additional arguments for QEMU. */
  extraArgs?: readonly string[]
  /** The saved state of a machine with the same devices: this one resumes from there instead of booting. */
  state?: string
}

/** Files of a machine, all in its directory. */
export interface MachineFiles {
  vars: string
  pid: string
  log: string
  qmp: string
  serial: string
  serialLog: string
  shell: string
}

/** SMBIOS strings that systemd-stub and systemd read at boot (systemd-stub(7), systemd.system-credentials(7)). */
function smbios(options: MachineOptions): string[] {
  const words = [...(options.kernelArguments ?? [])]
  const credentials = { ...options.credentials }
  if (options.debugShell === true) {
    const isVirtio = options.hardware?.serialPort !== undefined
    words.push(`systemd.debug_shell=${isVirtio ? 'hvc0' : 'ttyS1'}`)
    // The driver of a virtio console is loaded late.
    if (isVirtio)
      credentials['systemd.unit-dropin.debug-shell.service'] = '[Unit]\nWants=dev-hvc0.device\nAfter=dev-hvc0.device\n'
  }
  const strings = Object.entries(credentials).map(([name, value]) => {
    const encoded = Buffer.from(value).toString('base64')
    return `io.systemd.credential.binary:${name}=${encoded}`
  })
  if (words.length > 0) strings.push(`io.systemd.stub.kernel-cmdline-extra=${words.join(' ')}`)
  return strings.flatMap(text => ['-smbios', `type=11,value=${quoted(text)}`])
}

/** In QEMU's options a comma separates values unless it is doubled. */
function quoted(value: string): string {
  return value.replaceAll(',', ',,')
}

/** The file as a word for a shell. */
export const shellWord = (path: string) => `'${path.replaceAll("'", `'\\''`)}'`

/** The medium in its drive, booted first. */
export function mediumArguments({ file, as }: Medium): string[] {
  const drive = `if=none,id=medium,format=raw,file=${quoted(file)}`
  return as === 'cd'
    ? ['-drive', `${drive},readonly=on,media=cdrom`, '-device', 'ide-cd,drive=medium,bootindex=0']
    : ['-drive', drive, '-device', 'qemu-xhci', '-device', 'usb-storage,drive=medium,bootindex=0,removable=on']
}

const bootFile = ({ tree, program }: NonNullable<MachineOptions['network']>) =>
  `,tftp=${quoted(tree)},bootfile=${quoted(program)}`

const DISK_DEVICE = 'virtio-blk-pci,drive=disk,bootindex=1'

const SAS_ADDRESS = '0x5000000000000001'

const DISK_DEVICES: Record<NonNullable<Hardware['disk']>, string[]> = {
  nvme: ['-device', 'nvme,drive=disk,serial=NVME-1,bootindex=1'],
  sata: ['-device', 'ide-hd,drive=disk,serial=SATA-1,bootindex=1'],
  // Linux ignores a disk without an address.
  sas: ['-device', 'mptsas1068,id=sas', '-device', `scsi-hd,bus=sas.0,drive=disk,wwn=${SAS_ADDRESS},bootindex=1`],
}

/**
 * With a write log, zeroes are not detected, because the log has to contain the actual writes. Requests are not merged
 * either: the log adds data to each, and one that was merged to the maximum size would fail.
 */
function diskArguments({ disk, writeLog, hardware }: MachineOptions): string[] {
  if (writeLog === undefined)
    return [
      ...['-drive', `if=none,id=disk,format=qcow2,discard=unmap,detect-zeroes=unmap,file=${quoted(disk)}`],
      ...(hardware?.disk === undefined ? ['-device', DISK_DEVICE] : DISK_DEVICES[hardware.disk]),
    ]
  const file = (name: string, path: string) => `driver=file,node-name=${name},discard=unmap,filename=${quoted(path)}`
  return [
    ...['-blockdev', file('disk-file', disk), '-blockdev', file('write-log', writeLog)],
    ...['-blockdev', 'driver=raw,node-name=disk-raw,discard=unmap,file=disk-file'],
    ...['-blockdev', 'driver=blklogwrites,node-name=disk,discard=unmap,file=disk-raw,log=write-log'],
    ...['-device', `${DISK_DEVICE},request-merging=off`],
  ]
}

const forward = (port: number, to: number, address = '') => `,hostfwd=tcp:127.0.0.1:${port}-${address}:${to}`

/** The network adapters with their back ends. `own` are the settings of QEMU's own network. */
function networkArguments({ segment, network, hardware }: MachineOptions, own: string): string[] {
  // Without option ROM, which is QEMU's iPXE; the firmware has its own driver.
  const networkAdapter = `${hardware?.networkAdapter ?? 'virtio-net-pci'},netdev=uplink,romfile=`
  if (segment !== undefined && 'connect' in segment) {
    const { connect, mac, bootsFirst } = segment
    const device = `${networkAdapter},mac=${mac}${bootsFirst ? ',bootindex=0' : ''}`
    return ['-netdev', `socket,id=uplink,connect=127.0.0.1:${connect}`, '-device', device]
  }
  if (segment !== undefined && 'shared' in segment) {
    const { hub, machine } = cableOf(segment.mac, segment.shared)
    return [
      '-netdev',
      `socket,id=uplink,udp=${hub},localaddr=${machine}`,
      '-device',
      `${networkAdapter},mac=${segment.mac}`,
    ]
  }
  const second =
    segment === undefined
      ? []
      : [
          ...['-netdev', `socket,id=segment,listen=127.0.0.1:${segment.listen}`],
          ...['-device', `virtio-net-pci,netdev=segment,romfile=,mac=${segment.mac}`],
        ]
  const boots = network === undefined ? '' : ',bootindex=0'
  return ['-netdev', `user,id=uplink${own}`, '-device', `${networkAdapter}${boots}`, ...second]
}

/** The serial console, and the debug shell. */
function consoleArguments({ hardware, debugShell }: MachineOptions, files: MachineFiles): string[] {
  const socket = (id: string, path: string) => `socket,id=${id},path=${quoted(path)},server=on,wait=off`
  const port = hardware?.serialPort ?? 'com1'
  const device = {
    com1: ['-serial', 'chardev:serial'],
    com2: ['-device', 'isa-serial,index=1,chardev=serial'],
    none: [],
  }
  const shell =
    port === 'com1'
      ? ['-serial', 'chardev:shell']
      : ['-device', 'virtio-serial-pci', '-device', 'virtconsole,chardev=shell']
  return [
    ...['-chardev', `${socket('serial', files.serial)},logfile=${quoted(files.serialLog)},logappend=on`],
    ...device[port],
    ...(debugShell === true ? ['-chardev', socket('shell', files.shell), ...shell] : []),
  ]
}

/**
 * The emulated processor has all features except two that only cost time: a fifth level of page tables, and byte-wise
 * copying, which Linux and its programs prefer where it is reported to be fast.
 */
const EMULATED_CPU = 'max,la57=off,erms=off,fsrm=off'

/** QEMU's arguments for a machine like a server: UEFI, q35, and virtio by default. */
export function machineArguments(options: MachineOptions, files: MachineFiles, firmware: Firmware): string[] {
  const http = options.httpPort === undefined ? '' : forward(options.httpPort, 80)
  const more = (options.forwards ?? []).map(({ port, to, address }) => forward(port, to, address)).join('')
  const boot = options.network === undefined ? '' : bootFile(options.network)
  return [
    ...['-name', 'limiquantix', '-nodefaults', '-display', 'none', '-vga', 'std'],
    ...['-machine', 'q35,smm=off', '-m', String(options.memoryMiB), '-smp', String(options.cpus)],
    ...(options.accel === 'kvm'
      ? ['-accel', 'kvm', '-cpu', 'host']
      : [
          '-accel',
          'tcg,thread=multi',
          '-cpu',
          options.emulatedKvm === false ? `${EMULATED_CPU},svm=off` : EMULATED_CPU,
        ]),
    // Emulation may pause for longer than the watchdog allows.
    ...(options.accel === 'tcg' ? ['-action', 'watchdog=none'] : []),
    ...['-drive', `if=pflash,format=raw,unit=0,readonly=on,file=${quoted(firmware.code)}`],
    ...['-drive', `if=pflash,format=raw,unit=1,file=${quoted(files.vars)}`],
    ...diskArguments(options),
    ...(options.medium === undefined ? [] : mediumArguments(options.medium)),
    ...networkArguments(options, `${forward(options.httpsPort, 443)}${http}${more}${boot}`),
    ...['-device', 'virtio-rng-pci'],
    ...['-qmp', `unix:${quoted(files.qmp)},server=on,wait=off`],
    ...consoleArguments(options, files),
    ...smbios(options),
    ...(options.extraArgs ?? []),
    ...(options.state === undefined ? [] : ['-incoming', `exec:cat ${shellWord(options.state)}`]),
    // QEMU's own messages, such as why it ended: in the background it has no other place for them.
    ...['-d', 'unimp', '-D', files.log, '-pidfile', files.pid, '-daemonize'],
  ]
}
