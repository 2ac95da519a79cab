import type { SilentHost } from '../../core/api/silent-host.ts'
import { Host } from './host.schema.ts'
import type { HostRecord } from './host.store.ts'

const NOTHING: Omit<Host['state'], 'version' | 'addresses'> = {
  status: 'offline',
  kernel: '',
  hypervisor: '',
  hardwareVirtualisation: false,
  virtualisation: 'none',
  maintenance: 'off',
  live: false,
  bootedAt: null,
  memoryBytes: 0,
  disks: [],
  nics: [],
  system: { vendor: '', product: '', serial: '', firmware: '' },
  cpu: { model: '', sockets: 0, cores: 0, threads: 0 },
  usage: { cpuPercent: 0, memoryUsedBytes: 0, loadAverage: [] },
  vms: { total: 0, running: 0 },
}

/** A host that does not respond: its hardware as it was last seen, or nothing. */
export function offlineView(record: HostRecord, host: SilentHost, vms: number): Host {
  const { id, name, config, createdAt, updatedAt } = record
  const last = Host.safeParse(host.last).data?.state
  const state = last ?? { ...NOTHING, version: host.version, addresses: [...host.addresses] }
  const now = { status: 'offline' as const, usage: NOTHING.usage, vms: { total: vms, running: 0 } }
  return { id, name, config, state: { ...state, ...now }, createdAt, updatedAt }
}
