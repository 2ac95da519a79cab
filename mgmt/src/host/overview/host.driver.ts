import type { GuestCpu } from '../../model/members/member.kind.ts'
import type { Host, HostAction } from './host.schema.ts'

type HostState = Host['state']

/** Facts that do not change while a host is running. */
export type HostFacts = Omit<
  HostState,
  'status' | 'maintenance' | 'usage' | 'vms' | 'addresses' | 'nics' | 'virtualisation'
>

export interface HostIdentity {
  id: string
  name: string
  /** The machine is emulated in software, including its KVM. */
  isEmulated: boolean
}

/** Counters since boot, and current values. */
export interface HostSample {
  /** Busy and total CPU time of all CPUs, in the kernel's ticks. */
  cpuBusy: number
  cpuTotal: number
  memoryUsedBytes: number
  diskReadBytes: number
  diskWriteBytes: number
  /** Finished operations, and how long they took together. */
  diskReadOps: number
  diskWriteOps: number
  diskReadWaitMs: number
  diskWriteWaitMs: number
  netRxBytes: number
  netTxBytes: number
  loadAverage: number[]
  /** Seconds in which at least one task waited for a resource. Absent when the kernel does not count them. */
  stalled?: Record<'cpu' | 'memory' | 'io', number> | undefined
}

/** One machine (the real one) or several (the simulator). */
export interface HostDriver {
  /** Ids and names of the managed hosts; the first one runs this service. */
  hosts(): Promise<HostIdentity[]>
  facts(hostId: string): Promise<HostFacts>
  /** Undefined without KVM. */
  guestCpu(hostId: string): Promise<GuestCpu | undefined>
  /** Network interfaces with their current addresses. */
  nics(hostId: string): Promise<HostState['nics']>
  sample(hostId: string): Promise<HostSample>
  act(hostId: string, action: HostAction): Promise<void>
  /** Without `lasting` the name is lost on the next reboot. */
  setHostName(hostId: string, name: string, lasting: boolean): Promise<void>
  /** The permanent name, set with any tool; undefined when there is none. */
  storedHostName(hostId: string): Promise<string | undefined>
}
