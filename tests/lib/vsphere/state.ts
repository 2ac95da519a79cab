import type { Fields } from '../../../mgmt/src/vmware/vsphere/soap.ts'
import type { PeerDisk } from './disk.ts'
import type { Simulator } from './simulator.ts'

export const FIRST_DISK_KEY = 2000
export const ADAPTER_KEY = 4000

/** What the proxy knows about a VM, beyond the simulator. */
export interface PeerVm {
  ref: string
  name: string
  power: 'on' | 'off'
  hasTools: boolean
  /** Of its adapter, with their prefix lengths. */
  addresses: string[]
  startsConnected: boolean
  notes: string
  tracksChanges: boolean
  starts: number
  edits: number
  /** Replaces the IDs that follow its writes. Real inventories have disks with the constant `fffffffe`. */
  contentId?: string | undefined
  /** Another one, with another name, makes it a different VM that has got the same ID. */
  instanceUuid: string
  disks: PeerDisk[]
  /** By their IDs. */
  snapshots: Map<string, PeerDisk[]>
  needsConsolidation: boolean
  /** Another program holds its flat files. */
  isLocked: boolean
}

export interface Lease {
  id: string
  vm: PeerVm
  disks: PeerDisk[]
  cookie: string
  user: string
  renewedAt: number
  state: 'initializing' | 'ready' | 'done' | 'error'
}

/** Tests change these at any time. */
export interface Faults {
  /** The most objects in a page of properties. */
  pageSize: number
  /** Lists have each VM this often. */
  vmCopies: number
  deniedPrivileges: string[]
  hasFreeLicence: boolean
  datastoreType: string
  /** The timeout that leases announce. They last five minutes in any case, so a busy computer fails no test. */
  leaseSeconds: number
  /** This many of the next requests get a 503. */
  overloadedFor: number
  /** This many of the next transfers of disks break off. */
  brokenTransfers: number
  ignoresRanges: boolean
  /** The limit of each transfer; 0 for none. */
  bytesPerSecond: number
  /** The servers that drop every connection. */
  down: ('source' | 'esxi')[]
  /** Awaited before each request, with its SOAP method or its path. */
  before?: ((request: string) => unknown) | undefined
}

export const noFaults = (): Faults => ({
  pageSize: 100,
  vmCopies: 1,
  deniedPrivileges: [],
  hasFreeLicence: false,
  datastoreType: 'VMFS',
  leaseSeconds: 300,
  overloadedFor: 0,
  brokenTransfers: 0,
  ignoresRanges: false,
  bytesPerSecond: 0,
  down: [],
  before: undefined,
})

export interface State {
  simulator: Simulator
  /** The server that stands for the ESXi host of a vCenter. */
  esxi: { host: string; port: number; thumbprint: string } | undefined
  faults: Faults
  vms: Map<string, PeerVm>
  leases: Map<string, Lease>
  /** The cookies of the sessions that are valid. */
  sessions: Set<string>
  /** The path that each unused ticket is for, by its cookie. */
  tickets: Map<string, string>
}

export const isActive = ({ state, renewedAt }: Lease): boolean =>
  (state === 'initializing' || state === 'ready') && performance.now() - renewedAt < 300_000

export const activeLeases = (state: State, vm?: PeerVm): Lease[] =>
  [...state.leases.values()].filter(lease => isActive(lease) && lease.vm === (vm ?? lease.vm))

/** The VM of that ID, or the one with that snapshot. */
export const vmWith = ({ vms }: State, id: string): PeerVm | undefined =>
  vms.get(id) ?? [...vms.values()].find(vm => vm.snapshots.has(id))

export class SoapFault extends Error {
  readonly fields: Fields

  constructor(kind: string, message: string, details: Fields = {}) {
    super(message)
    this.fields = {
      faultcode: 'ServerFaultCode',
      faultstring: message,
      detail: { [`${kind}Fault`]: { _type: kind, ...details } },
    }
  }
}
