import { z } from 'zod'
import { HostName } from '../../auth/auth.schema.ts'
import { ConfirmWithin, Id, listOf, Timestamp } from '../../core/api/common.schema.ts'
import { HostRole } from '../../model/members/role.schema.ts'
import { FORCE } from '../guest-shutdown/guest-shutdown.schema.ts'
import { HostMemory, ReclaimedMemory } from '../memory/memory.schema.ts'

export const HostDiskSummary = z.strictObject({
  name: z.string(),
  model: z.string(),
  serial: z.string(),
  sizeBytes: z.number(),
  rotational: z.boolean(),
  transport: z.string().nullable(),
})
export const HostNic = z.strictObject({
  name: z.string(),
  mac: z.string(),
  driver: z.string(),
  speedMbps: z.number().nullable(),
  up: z.boolean(),
  addresses: z.array(z.string()),
})

export const Virtualisation = z.enum(['hardware', 'emulated', 'none'])
export type Virtualisation = z.infer<typeof Virtualisation>

export const Maintenance = z.enum(['off', 'entering', 'on'])

export const Host = z.strictObject({
  id: Id,
  name: z.string(),
  config: z.strictObject({ hostName: z.string() }),
  state: z.strictObject({
    status: z.enum(['online', 'offline', 'shutting-down']),
    maintenance: Maintenance.meta({
      description: 'on: no VM runs there, and none is created or started; entering: they are being shut down',
    }),
    role: HostRole.optional(),
    version: z.string(),
    kernel: z.string(),
    hypervisor: z.string().meta({ description: 'QEMU and libvirt versions' }),
    hardwareVirtualisation: z.boolean().meta({ description: 'KVM is available, possibly emulated' }),
    virtualisation: Virtualisation.meta({
      description:
        'emulated: the host runs in an emulator, which emulates KVM too; VMs with UEFI firmware need hardwareVirtualisation: false there',
    }),
    live: z.boolean().meta({ description: 'runs from a CD or USB drive, in memory: all changes are lost at shutdown' }),
    bootedAt: Timestamp.nullable(),
    addresses: z.array(z.string()),
    system: z.strictObject({ vendor: z.string(), product: z.string(), serial: z.string(), firmware: z.string() }),
    cpu: z.strictObject({
      model: z.string(),
      sockets: z.number().int(),
      cores: z.number().int(),
      threads: z.number().int(),
      family: z.number().int().optional().meta({ description: 'as the CPU reports it, such as 6 or 25' }),
      addressBits: z.number().int().optional().meta({ description: 'width of physical addresses' }),
      level: z.number().int().optional().meta({ description: 'highest CPU level (x86-64-vN) that its VMs can use' }),
      nodes: z.array(z.string()).optional().meta({ description: 'CPUs of each NUMA node, such as `0-15,32-47`' }),
    }),
    memoryBytes: z.number(),
    memory: HostMemory.optional(),
    disks: z.array(HostDiskSummary),
    nics: z.array(HostNic),
    usage: z.strictObject({
      cpuPercent: z.number(),
      memoryUsedBytes: z.number(),
      memoryReclaimed: ReclaimedMemory.optional(),
      loadAverage: z.array(z.number()),
    }),
    vms: z.strictObject({ total: z.number().int(), running: z.number().int() }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Host = z.infer<typeof Host>
export const HostList = listOf(Host)

/** A new host name has to be confirmed, because clients may use it to reach the host. */
export const HostRename = z.strictObject({ hostName: HostName, confirmWithinSeconds: ConfirmWithin })
export type HostRename = z.infer<typeof HostRename>

export const HostAction = z.enum(['power-off', 'reboot'])
export type HostAction = z.infer<typeof HostAction>
/** Both actions shut down all VMs on the host, so they are confirmed with its name. */
export const HostActionRequest = z.strictObject({
  confirmName: z.string().max(253),
  force: z.boolean().default(false).meta(FORCE),
})
