import type { Certificate } from '../../auth/auth.schema.ts'
import { judgeDisk } from '../../host/hardware/inventory.rules.ts'
import type { InventoryDisk } from '../../host/hardware/inventory.schema.ts'
import type { HostMirror } from '../../host/mirror/mirror.schema.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { TimeState } from '../../host/time/time.schema.ts'
import type { HostNetworkState } from '../../network/host-networks/host-network.schema.ts'
import type { Family, Sample } from './exposition.rules.ts'
import { families } from './families.rules.ts'
import type { MachineDriver, MachineReadings } from './machine.driver.ts'

/** The metric families of a host's devices and their health. Pure. */

const labelledBy =
  ({ name }: Host) =>
  <T>(all: readonly T[] | undefined, labels: (of: T, index: number) => Sample['labels'] = () => ({})) =>
    (all ?? []).map((of, index) => ({ labels: { host: name, ...labels(of, index) }, of }))

const byDevice = ({ device }: { device: string }) => ({ device })
const times = (value: number | null | undefined, factor: number) =>
  typeof value === 'number' ? value * factor : undefined

export function machineFamilies(host: Host, machine: MachineReadings): Family[] {
  const each = labelledBy(host)
  const modes = each(machine.cpuModes, ({ mode }) => ({ mode }))
  const pressure = each(machine.pressure, ({ resource, tasks }) => ({ resource, tasks }))
  const fileSystems = each(machine.fileSystems, ({ mountpoint }) => ({ mountpoint }))
  const nics = each(host.state.nics, ({ name }) => ({ device: name }))
  return [
    ...families('host', modes, [['cpu_mode_seconds_total', 'CPU time in each mode.', of => of.seconds]]),
    ...families('host', pressure, [
      ['pressure_seconds_total', 'Time that some or all tasks waited for a resource.', of => of.seconds],
    ]),
    ...families('host_swap', each([machine.swap]), [
      ['size_bytes', 'Total swap space.', of => of.sizeBytes],
      ['used_bytes', 'Swap space in use.', of => of.usedBytes],
    ]),
    ...families('filesystem', fileSystems, [
      ['size_bytes', 'Capacity of the file system.', of => of.capacityBytes],
      ['available_bytes', 'Free space.', of => of.availableBytes],
    ]),
    ...families('disk', each(machine.disks, byDevice), [
      ['reads_total', 'Completed reads.', of => of.reads],
      ['read_bytes_total', 'Bytes read.', of => of.readBytes],
      ['read_seconds_total', 'Total duration of reads.', of => of.readSeconds],
      ['writes_total', 'Completed writes.', of => of.writes],
      ['written_bytes_total', 'Bytes written.', of => of.writtenBytes],
      ['write_seconds_total', 'Total duration of writes.', of => of.writeSeconds],
      ['busy_seconds_total', 'Time with I/O in progress.', of => of.busySeconds],
    ]),
    ...families('interface', each(machine.interfaces, byDevice), [
      ['receive_bytes_total', 'Bytes received.', of => of.rxBytes],
      ['receive_errors_total', 'Receive errors.', of => of.rxErrors],
      ['receive_drops_total', 'Incoming packets dropped.', of => of.rxDrops],
      ['transmit_bytes_total', 'Bytes sent.', of => of.txBytes],
      ['transmit_errors_total', 'Transmit errors.', of => of.txErrors],
      ['transmit_drops_total', 'Outgoing packets dropped.', of => of.txDrops],
    ]),
    ...families('interface', nics, [
      ['up', 'Whether the network interface has a link.', of => Number(of.up)],
      ['speed_bytes', 'Link speed, in bytes per second.', of => times(of.speedMbps, 125_000)],
    ]),
  ]
}

/** What could not be read is undefined. */
export interface HostHealth {
  certificate: Certificate
  disks: InventoryDisk[] | undefined
  mirror: HostMirror | undefined
  time: TimeState | undefined
  networks: HostNetworkState | undefined
  sensors: Awaited<ReturnType<MachineDriver['temperatures']>> | undefined
}

const HEALTHY = { ok: 1, warn: 0, bad: 0, neutral: undefined }

export function healthFamilies(host: Host, health: HostHealth): Family[] {
  const each = labelledBy(host)
  const disks = each(health.disks, ({ name, serial }) => ({ device: name, serial }))
  const { networks } = health
  // No other uplink may have that name.
  const all = networks && [{ ...networks.management, name: 'management' }, ...networks.uplinks]
  const configured = all?.filter(({ status }) => status !== 'unconfigured')
  const uplinks = each(configured, ({ name }) => ({ uplink: name }))
  // Two CPUs or disks of one model have the same chip and label.
  const sensors = each(health.sensors, ({ chip, label }, index) => ({ chip, sensor: label, index: String(index) }))
  return [
    ...families('host', each([health]), [
      [
        'certificate_expiry_time_seconds',
        'Expiry of the HTTPS certificate, in Unix time.',
        of => Date.parse(of.certificate.validTo) / 1000,
      ],
      ['clock_synchronised', 'Whether the clock is synchronised.', ({ time }) => time && Number(time.synchronised)],
      ['clock_offset_seconds', 'Offset from the time server.', ({ time }) => times(time?.offsetMs, 0.001)],
      [
        'mirror_healthy',
        'Whether the boot mirror is complete.',
        ({ mirror }) =>
          mirror === undefined || mirror.state === 'none' ? undefined : Number(mirror.state === 'healthy'),
      ],
    ]),
    ...families('host', sensors, [['temperature_celsius', 'Temperature of a sensor.', of => of.celsius]]),
    ...families('disk', disks, [
      ['healthy', 'Whether SMART reports no problem.', of => HEALTHY[judgeDisk(of).tone]],
      ['temperature_celsius', 'Temperature of the disk.', of => of.health.temperatureCelsius ?? undefined],
      ['wear_ratio', 'Share of the rated endurance that is used.', of => times(of.health.wearPercent, 0.01)],
      ['bad_sectors', 'Number of bad sectors.', of => of.health.badSectors ?? undefined],
    ]),
    ...families('uplink', uplinks, [
      ['up', 'Whether the uplink has a link.', ({ status }) => Number(status === 'active' || status === 'degraded')],
      ['degraded', 'Whether a member of its bond is down.', ({ status }) => Number(status === 'degraded')],
    ]),
  ]
}
