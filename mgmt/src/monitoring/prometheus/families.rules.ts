import type { Host } from '../../host/overview/host.schema.ts'
import { isSilenced, silenceStatus } from '../../model/alerts/silence.rules.ts'
import type { SilenceConfig } from '../../model/alerts/silence.schema.ts'
import { PowerState, type Vm } from '../../model/vms/vm.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { HostCounters, VmCounters } from '../monitoring.port.ts'
import type { TaggedAlert } from '../notifications/delivery.rules.ts'
import type { Family, Sample } from './exposition.rules.ts'

/** The metric families, from values that the service already has. Pure. */

const MIB = 1024 ** 2
const PREFIX = 'limiquantix'

interface Measured<T> {
  labels: Sample['labels']
  of: T
}
type Measure<T> = readonly [name: string, help: string, value: (of: T) => number | undefined]

export const families = <T>(subject: string, all: readonly Measured<T>[], measures: readonly Measure<T>[]): Family[] =>
  measures.map(([name, help, value]) => ({
    name: `${PREFIX}_${subject}_${name}`,
    type: name.endsWith('_total') ? 'counter' : 'gauge',
    help,
    samples: all.map(({ labels, of }) => ({ labels, value: value(of) })),
  }))

type Counted = { counters: HostCounters | VmCounters | undefined }
const COUNTERS: readonly Measure<Counted>[] = [
  ['cpu_seconds_total', 'CPU time used.', ({ counters }) => counters?.cpuBusySeconds],
  ['disk_read_bytes_total', 'Bytes read from disks.', ({ counters }) => counters?.diskReadBytes],
  ['disk_written_bytes_total', 'Bytes written to disks.', ({ counters }) => counters?.diskWriteBytes],
  ['disk_reads_total', 'Completed disk reads.', ({ counters }) => counters?.diskReadOps],
  ['disk_writes_total', 'Completed disk writes.', ({ counters }) => counters?.diskWriteOps],
  ['network_receive_bytes_total', 'Bytes received.', ({ counters }) => counters?.netRxBytes],
  ['network_transmit_bytes_total', 'Bytes sent.', ({ counters }) => counters?.netTxBytes],
]

const seconds = (time: string | null) => (time === null ? undefined : Date.parse(time) / 1000)

export const hostFamilies = (hosts: readonly (Host & Counted)[]): Family[] =>
  families(
    'host',
    hosts.map(host => ({ labels: { host: host.name }, of: host })),
    [
      ['up', 'Whether the host is responding.', ({ state }) => Number(state.status === 'online')],
      ['maintenance', 'Whether the host is in maintenance mode.', ({ state }) => Number(state.maintenance !== 'off')],
      ['boot_time_seconds', 'Boot time, in Unix time.', ({ state }) => seconds(state.bootedAt)],
      ['cpus', 'Number of CPU threads.', ({ state }) => state.cpu.threads],
      ['load1', 'Load average over one minute.', ({ state }) => state.usage.loadAverage[0]],
      ['memory_size_bytes', 'Total memory.', ({ state }) => state.memoryBytes],
      ['memory_used_bytes', 'Memory in use.', ({ state }) => state.usage.memoryUsedBytes],
      ['vms', 'Number of virtual machines on the host.', ({ state }) => state.vms.total],
      ...COUNTERS,
    ],
  )

const inMib = (value: number | null) => (value === null ? undefined : value * MIB)

export function vmFamilies(
  vms: readonly (Vm & { project: string; counters: VmCounters; diskBytes: number; pressure: number | undefined })[],
): Family[] {
  const all = vms.map(vm => ({ labels: { vm: vm.name, id: vm.id }, of: vm }))
  const states = all.map(({ labels, of }) => ({ labels: { ...labels, state: of.state.power }, value: 1 }))
  const everyState = all.flatMap(({ labels, of }) =>
    PowerState.options.map(state => ({ labels: { ...labels, state }, of: Number(of.state.power === state) })),
  )
  // The outer commas let a query match a whole tag: tags=~".*,db,.*".
  const described = all.map(({ labels, of }) => ({
    labels: { ...labels, host: of.state.hostName, project: of.project, tags: ['', ...of.config.tags, ''].join(',') },
    of,
  }))
  return [
    ...families('vm', described, [['info', 'Host, project and tags, as labels.', () => 1]]),
    ...families('vm', everyState, [['power_state', '1 for the current state, 0 for each other.', value => value]]),
    { name: `${PREFIX}_vm_state`, type: 'gauge', help: 'Current state, as a label.', samples: states },
    ...families('vm', all, [
      ['up', 'Whether the virtual machine is running.', ({ state }) => Number(state.power === 'running')],
      ['start_time_seconds', 'Start time, in Unix time.', ({ state }) => seconds(state.startedAt)],
      ['autostart', 'Whether it starts with its host.', ({ config }) => Number(config.autostart)],
      ['template', 'Whether it is a template.', ({ config }) => Number(config.template === true)],
      ['locked', 'Whether a task holds it locked.', ({ state }) => Number(state.taskId !== null)],
      [
        'protected',
        'Whether high availability protects it.',
        ({ state }) => Number(state.highAvailability?.protected === true),
      ],
      ['disk_size_bytes', 'Total size of its disks.', ({ diskBytes }) => diskBytes],
      ['cpus', 'Number of virtual CPUs.', ({ config }) => config.cpus],
      ['memory_size_bytes', 'Configured memory.', ({ config }) => config.memoryMiB * MIB],
      ['memory_used_bytes', 'Memory in use.', ({ state }) => inMib(state.memoryUsedMiB)],
      ...COUNTERS,
      ['cpu_wait_seconds_total', 'Time that its CPUs waited for a host CPU.', of => of.counters.cpuWaitSeconds],
      ['memory_wait_seconds_total', "Time stalled on the host's memory.", of => of.counters.memoryWaitSeconds],
      ['disk_wait_seconds_total', 'Total duration of reads, writes and flushes.', of => of.counters.diskWaitSeconds],
      ['swap_in_bytes_total', 'Bytes that the guest read from swap.', of => of.counters.swapInBytes],
      [
        'guest_agent_up',
        'Whether its guest agent responds.',
        ({ state: { guest } }) => guest && Number(guest.agent === 'responding'),
      ],
      [
        'guest_clock_offset_seconds',
        "How far the guest's clock is ahead.",
        ({ state }) => state.guest?.clockOffsetSeconds ?? undefined,
      ],
      [
        'guest_file_system_used_ratio',
        'Use of the fullest file system.',
        ({ state }) => (state.guest?.fullestFileSystem ? state.guest.fullestFileSystem.usedPercent / 100 : undefined),
      ],
      ['pressure_ratio', 'How much it is held back; it is slow from 0.1.', of => of.pressure && of.pressure / 100],
    ]),
  ]
}

export const poolFamilies = (pools: readonly (Pool & { growthBytesPerDay: number | null })[]): Family[] =>
  families(
    'pool',
    pools.map(pool => ({ labels: { pool: pool.name, id: pool.id, type: pool.config.type }, of: pool })),
    [
      ['up', 'Whether this host can reach the storage pool.', ({ state }) => Number(state.status === 'online')],
      ['shared', 'Whether all hosts use the pool.', ({ config }) => Number(config.shared === true)],
      // An unreachable one has no size.
      [
        'size_bytes',
        'Capacity of the pool.',
        ({ state }) => (state.status === 'online' ? state.capacityBytes : undefined),
      ],
      ['used_bytes', 'Space in use.', ({ state }) => (state.status === 'online' ? state.usedBytes : undefined)],
      [
        'provisioned_bytes',
        'Total provisioned size of the volumes in the pool.',
        ({ state }) => state.provisionedBytes,
      ],
      ['daily_growth_bytes', 'Trend of the last two weeks.', of => of.growthBytesPerDay ?? undefined],
    ],
  )

/** Active alerts of the whole cluster. There is always a count, so that rules can compare it. */
export function alertFamilies(
  alerts: readonly TaggedAlert[],
  silences: readonly SilenceConfig[],
  now: number,
): Family[] {
  const needsAttention = (alert: TaggedAlert) => alert.acknowledged === null && !isSilenced(alert, silences, now)
  const all = alerts.map(of => {
    const { id, kind, severity, title, resource } = of
    return { labels: { id, kind, severity, title, resource_kind: resource.kind, resource: resource.name }, of }
  })
  return [
    {
      name: `${PREFIX}_alerts`,
      type: 'gauge',
      help: 'Active alerts of the cluster that are neither acknowledged nor silenced.',
      samples: (['info', 'warning', 'critical'] as const).map(severity => ({
        labels: { severity },
        value: alerts.filter(each => each.severity === severity && needsAttention(each)).length,
      })),
    },
    ...families('alert', all, [
      ['info', 'Each active alert: 1, or 0 while it is acknowledged or silenced.', of => Number(needsAttention(of))],
      ['silenced', 'Whether a silence covers the alert.', of => Number(isSilenced(of, silences, now))],
    ]),
    {
      name: `${PREFIX}_silences`,
      type: 'gauge',
      help: 'Silences that are in effect or scheduled.',
      samples: ['active', 'scheduled'].map(status => ({
        labels: { status },
        value: silences.filter(silence => silenceStatus(silence, now) === status).length,
      })),
    },
  ]
}

export const buildFamily = (version: string): Family => ({
  name: `${PREFIX}_build_info`,
  type: 'gauge',
  help: 'The version of LimiQuantix, as a label.',
  samples: [{ labels: { version }, value: 1 }],
})
