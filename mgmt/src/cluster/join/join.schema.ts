import { z } from 'zod'
import { HostName } from '../../auth/auth.schema.ts'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { HostRole } from '../../model/members/role.schema.ts'

/** Messages between hosts while one joins the cluster of the other. Their versions may differ. */

const Fingerprint = z.string().regex(/^([0-9A-F]{2}:){31}[0-9A-F]{2}$/)
const Proof = z.string().length(43)

/** The first message. `add`: the receiver joins the sender's cluster; `join`: the sender joins the receiver's. */
export const PairingRequest = z.strictObject({
  intent: z.enum(['add', 'join']),
  nonce: z.string().min(22).max(64),
  /** Of the sender's own certificate, and the port that it listens on. */
  fingerprint: Fingerprint,
  port: z.number().int().min(1).max(65_535),
  id: Id,
  name: z.string().max(63),
  /** The proof that the sender knows the code of the receiver. */
  proof: Proof,
})
export type PairingRequest = z.infer<typeof PairingRequest>

/** `token` authenticates both sides in later messages. */
export const PairingResponse = z.strictObject({
  proof: Proof,
  token: z.string().max(64),
  id: Id,
  name: z.string().max(63),
})
export type PairingResponse = z.infer<typeof PairingResponse>

export const PairingToken = z.strictObject({ token: z.string().max(64) })

/** Values that must be unique, for the joining host to compare. */
export const JoinInventory = z.object({
  hostIds: z.array(Id),
  /** `vms/web-1`, in lower case. */
  names: z.array(z.string()),
  /** MAC addresses with their VMs. */
  macs: z.record(z.string(), z.string()),
  bridged: z.array(
    z.object({
      id: Id,
      name: z.string(),
      vlan: z.number().nullable(),
      trunk: z.string().optional(),
      uplink: z.string().optional(),
    }),
  ),
  /**
   * The resources of single hosts, by `vms/<id>`, with the pool of a volume and the VM that uses it.
   */
  resources: z
    .record(z.string(), z.object({ name: z.string(), poolId: z.string().optional(), usedBy: z.string().optional() }))
    .optional(),
  /** Names of uplinks and subnets of host networks; absent if the cluster has never had any. */
  hostNetworks: z.object({ uplinks: z.array(z.string()), subnets: z.array(z.string()) }).optional(),
  /** The schedules that select VMs by tag. Earlier versions do not send them. */
  schedules: z
    .array(z.object({ id: Id, name: z.string(), tags: z.array(z.string()), excludedVmIds: z.array(Id) }))
    .optional(),
})
export type JoinInventory = z.infer<typeof JoinInventory>

export const JoinOverview = z.object({
  hostId: Id,
  hostName: z.string(),
  /** One more than the feature level. The previous release requires it, and hosts of 0.1.0 ask to be updated. */
  level: z.number().int(),
  /** The feature level of the cluster, and the highest that this host supports. Absent means 1. */
  levels: z.object({ current: z.number().int(), supported: z.number().int() }).default({ current: 1, supported: 1 }),
  version: z.string(),
  time: Timestamp,
  inventory: JoinInventory,
  /** Set when the cluster adds the host: the role that the administrator has chosen for it. */
  role: HostRole.optional(),
  /** Likewise, its new name. */
  newName: HostName.optional(),
})
export type JoinOverview = z.infer<typeof JoinOverview>

/** The data that makes a host a member. */
export const JoinAdmission = z.object({
  clusterId: Id,
  generation: z.number().int(),
  authority: z.object({ certificate: z.string(), key: z.string() }),
  endpoints: z.array(z.object({ hostId: Id, url: z.url() })),
})
export type JoinAdmission = z.infer<typeof JoinAdmission>

export const JoinedHost = z.object({ hostId: Id, name: z.string() })
export type JoinedHost = z.infer<typeof JoinedHost>
