import type { VmCreate } from '../../model/vms/vm.schema.ts'

/** The settings of a purpose that are plain fields of `POST /vms`. */
export type PurposeOptions = Pick<
  VmCreate,
  'watchdog' | 'ioThreads' | 'protected' | 'clipboard' | 'resolution' | 'networkQueues' | 'nestedVirtualisation'
>

export interface Purpose extends Pick<VmCreate, 'cpus' | 'memoryMiB' | 'autostart'> {
  label: string
  provisioning: 'thin' | 'thick'
  adapters: 1 | 2
  options: PurposeOptions
}

const general: Purpose = {
  label: 'General',
  cpus: 2,
  memoryMiB: 2048,
  autostart: false,
  provisioning: 'thin',
  adapters: 1,
  options: {},
}
const server: Purpose = { ...general, label: 'Server', autostart: true, options: { watchdog: 'reset' } }

/** Starting points for the form of a new VM. A VM does not remember its purpose. */
export const PURPOSES = {
  general,
  server,
  database: {
    ...server,
    label: 'Database',
    cpus: 4,
    memoryMiB: 8192,
    provisioning: 'thick',
    options: { ioThreads: 2, protected: true },
  },
  desktop: { ...general, label: 'Desktop', memoryMiB: 4096, options: { clipboard: true, resolution: '1920x1080' } },
  firewall: { ...server, label: 'Firewall', adapters: 2, options: { networkQueues: 2 } },
  hypervisor: { ...general, label: 'Hypervisor', cpus: 4, memoryMiB: 8192, options: { nestedVirtualisation: 'on' } },
} satisfies Record<string, Purpose>
export type PurposeName = keyof typeof PURPOSES
