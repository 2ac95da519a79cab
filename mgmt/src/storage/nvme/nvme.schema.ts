import { z } from 'zod'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { portalText } from '../iscsi/iscsi.rules.ts'
import { parseNvmePortal } from './nvme.rules.ts'

const Portal = z
  .string()
  .max(300)
  .overwrite(text => {
    const found = parseNvmePortal(text)
    return 'problem' in found ? text : portalText(found)
  })
  .superRefine((text, context) => {
    const found = parseNvmePortal(text)
    if ('problem' in found) context.addIssue(found.problem)
  })
  .meta({ description: 'IP address, with a port unless it is 4420' })

const Portals = z
  .array(Portal)
  .min(1)
  .max(16)
  .overwrite(portals => [...new Set(portals)])
  .meta({ description: 'Each is a path to the same namespaces' })

// Linux targets accept any name. The kernel separates its options with commas.
const Nqn = z
  .string()
  .trim()
  .max(223)
  .regex(/^\w[!-+\--~]*$/, 'enter an NQN such as nqn.2026-12.com.example:disks, without spaces and commas')
  .refine(nqn => !nqn.endsWith('nvmexpress.discovery'), 'enter the NQN of a subsystem, not of the discovery service')
  .meta({ description: 'NVMe qualified name of the subsystem' })

export const NvmeSubsystemConfig = z.strictObject({ nqn: Nqn, portals: Portals })
export type NvmeSubsystemConfig = z.infer<typeof NvmeSubsystemConfig>

export const NvmeSubsystemCreate = NvmeSubsystemConfig.extend({ name: Name })
export const NvmeSubsystemUpdate = z.strictObject({ name: Name, portals: Portals }).partial()

export const NvmeConnection = z.strictObject({
  status: z
    .enum(['connecting', 'connected', 'degraded', 'disconnected', 'unknown'])
    .meta({ description: 'degraded: some portals are not connected; unknown: the host is not responding' }),
  disks: z.array(z.string()).meta({ description: 'Its namespaces, each once regardless of the number of paths' }),
  problem: z.string().nullable().meta({ description: 'Why a portal is not connected' }),
})
export type NvmeConnection = z.infer<typeof NvmeConnection>

export const NvmeSubsystem = z.strictObject({
  id: Id,
  name: z.string(),
  config: NvmeSubsystemConfig,
  state: z.strictObject({ hosts: z.array(NvmeConnection.extend({ hostId: Id, hostName: z.string() })) }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type NvmeSubsystem = z.infer<typeof NvmeSubsystem>

export const HostNvme = z.strictObject({
  hostNqn: z.string().meta({ description: 'NQN of this host, which storage systems must allow' }),
  subsystems: z.array(NvmeConnection.extend({ id: Id, name: z.string() })),
})
export type HostNvme = z.infer<typeof HostNvme>

export const NvmeDiscoveryRequest = z.strictObject({
  address: z
    .string()
    .trim()
    .max(300)
    .meta({ description: 'Name or address of the discovery service. Without a port, 8009 and 4420 are tried' }),
})

export const NvmeDiscovery = z.strictObject({
  items: z.array(z.strictObject({ nqn: z.string(), portals: z.array(z.string()) })),
})
export type NvmeDiscovery = z.infer<typeof NvmeDiscovery>
