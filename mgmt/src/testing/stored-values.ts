import { VmConfig } from '../model/vms/vm.schema.ts'

/** The config of a VM without devices. */
export const SMALL_VM = VmConfig.parse({
  description: '',
  cpus: 1,
  memoryMiB: 512,
  firmware: 'bios',
  hardwareVirtualisation: true,
  autostart: false,
  bootOrder: ['disk'],
  cdromImageId: null,
  disks: [],
  nics: [],
  tags: [],
})

const AT = '2026-01-01T00:00:00.000Z'
const ANY_ID = '01890000-0000-7000-8000-000000000001'

const CONFIGS: Record<string, object> = {
  vms: SMALL_VM,
  pools: { type: 'directory' },
  volumes: { sizeBytes: 1, description: '' },
  images: {
    description: '',
    kind: 'iso',
    format: 'iso',
    sizeBytes: 1,
    virtualSizeBytes: 1,
    sha256: '',
    uploadId: ANY_ID,
  },
  networks: { builtIn: false },
}

/** A resource as it is stored, for tests that only care about some fields of its config. */
export const storedValue = (kind: string, name: string, hostId: string, config: object = {}) => ({
  format: 1,
  name,
  config: { ...CONFIGS[kind], ...config },
  phase: 'ready',
  hostId,
  createdAt: AT,
  updatedAt: AT,
})

export const storedMember = (addresses: string[]) => ({
  format: 1,
  name: 'alpha',
  addresses,
  port: 443,
  ports: { api: 2378, store: 2379, storePeers: 2380, gossip: 2381 },
  version: '1',
  level: 1,
  state: 'active',
  voter: true,
  joinedAt: AT,
})
