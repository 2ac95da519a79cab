import { z } from 'zod'
import { HostName } from '../../auth/auth.schema.ts'
import { Mac } from '../../core/api/address.schema.ts'
import { Id, listOf, Timestamp } from '../../core/api/common.schema.ts'

/** How machines get their addresses. */
const Dhcp = z.discriminatedUnion('mode', [
  z
    .strictObject({ mode: z.literal('proxy') })
    .meta({ description: 'Another DHCP server; this host only adds the boot file' }),
  z
    .strictObject({ mode: z.literal('full'), rangeStart: z.ipv4(), rangeEnd: z.ipv4() })
    .meta({ description: 'This host, on a network that has no other DHCP server' }),
])

export const UnassignedMachineAction = z.enum(['wait', 'install', 'disk'])
export type UnassignedMachineAction = z.infer<typeof UnassignedMachineAction>

export const PxeConfig = z.strictObject({
  enabled: z.boolean(),
  dhcp: Dhcp.default({ mode: 'proxy' }),
  unassigned: UnassignedMachineAction.default('wait').meta({
    description:
      'What machines without an answer file do: wait five minutes for one, show the installer’s menu, or boot from their disk',
  }),
})
export type PxeConfig = z.infer<typeof PxeConfig>

export const NOT_SERVING: PxeConfig = { enabled: false, dhcp: { mode: 'proxy' }, unassigned: 'wait' }

export const PxeState = z.strictObject({
  status: z.enum(['off', 'starting', 'running', 'failed']),
  problem: z.string().nullable().meta({ description: 'Why it is not running, and what to do' }),
  uplink: z
    .string()
    .nullable()
    .meta({ description: 'The host’s own address on the network it serves, with its prefix' }),
  url: z.string().nullable().meta({ description: 'URL that machines boot from' }),
  version: z.string().nullable().meta({ description: 'What is installed' }),
})
export type PxeState = z.infer<typeof PxeState>

export const NetworkBoot = z.strictObject({ config: PxeConfig, state: PxeState })
export type NetworkBoot = z.infer<typeof NetworkBoot>

export const MachineStatus = z.enum(['asked', 'assigned', 'installing', 'installed', 'failed'])
export type MachineStatus = z.infer<typeof MachineStatus>

/** Reported by the machine's firmware, and therefore not trusted. */
export const MachineFacts = z.strictObject({
  uuid: z.string(),
  serial: z.string(),
  manufacturer: z.string(),
  product: z.string(),
  asset: z.string(),
})
export type MachineFacts = z.infer<typeof MachineFacts>

export const Machine = z.strictObject({
  mac: Mac,
  status: MachineStatus,
  hostName: z.string().nullable(),
  ...MachineFacts.shape,
  address: z.string().nullable().meta({ description: 'Address of its last request' }),
  askedAt: Timestamp.nullable().meta({ description: 'Time of its last request; null: none' }),
  changedAt: Timestamp.meta({ description: 'When it entered this status' }),
  percent: z.number().int().min(0).max(100).nullable().meta({ description: 'Progress of its installation' }),
  message: z.string().nullable(),
})
export type Machine = z.infer<typeof Machine>

export const MachineList = listOf(Machine)
export const MachineParams = z.strictObject({ id: Id, mac: Mac })

/** Answer files contain passwords: they can be written, but only the machine can read them. */
export const AnswerFileAssignment = z.strictObject({
  answers: z
    .string()
    .min(1)
    .max(256 * 1024)
    .meta({ description: 'The answer file; values given for a machine take precedence' }),
  machines: z
    .array(
      z.strictObject({
        mac: Mac,
        hostName: HostName.nullable().default(null).meta({ description: 'null: as in the answer file' }),
      }),
    )
    .min(1)
    .max(64),
})
export type AnswerFileAssignment = z.infer<typeof AnswerFileAssignment>

export const AssignedMachines = z.strictObject({ items: z.array(Machine) })
