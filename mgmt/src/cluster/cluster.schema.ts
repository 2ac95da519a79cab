import { z } from 'zod'
import { HostName } from '../auth/auth.schema.ts'
import { Id, Name, Timestamp } from '../core/api/common.schema.ts'
import { FeatureLevel, LevelObstacle } from '../core/level/level.schema.ts'
import { HostRole } from '../model/members/role.schema.ts'

/** The state of another host as seen by this one. `unreachable`: it does not respond; its VMs may still be running. */
export const MemberStatus = z.enum(['joining', 'online', 'unreachable', 'leaving'])
export type MemberStatus = z.infer<typeof MemberStatus>

/** A host of the cluster. */
export const ClusterMember = z.strictObject({
  id: Id,
  name: z.string(),
  addresses: z.array(z.string()),
  version: z.string(),
  level: FeatureLevel.optional().meta({ description: 'highest feature level that its version supports' }),
  role: HostRole,
  zone: z.string().optional().meta({ description: 'the room or site with which it fails' }),
  status: MemberStatus,
  /** Since when it has this status, as far as this host knows. */
  since: Timestamp.nullable(),
  /** A voting host. Changes require quorum: a majority of these hosts. */
  voter: z.boolean(),
  silentVoter: z.boolean().optional().meta({
    description: 'it holds a vote that it cannot cast at the moment: `voter` is false, but quorum still counts it',
  }),
  joinedAt: Timestamp,
  /** Highest x86-64 level that its VMs can have: 3 is x86-64-v3. Absent until the host has reported it. */
  cpuLevel: z.number().int().optional(),
  /**
   * The certificate that it uses with the other hosts; null on a single host, and for one that has not responded yet.
   */
  certificate: z.strictObject({ validTo: Timestamp, fingerprint256: z.string() }).nullable(),
})
export type ClusterMember = z.infer<typeof ClusterMember>

export const ClusterLevel = z.strictObject({
  current: FeatureLevel.meta({ description: 'features of higher levels are refused, and so are rollbacks below it' }),
  supported: FeatureLevel.meta({ description: 'highest level that the version of any host supports' }),
  obstacles: z.array(LevelObstacle).meta({ description: 'hosts that keep `current` below `supported`' }),
})
export type ClusterLevel = z.infer<typeof ClusterLevel>

/** Before the first other host is added there is no cluster: `id` is null, and this host is the only member. */
export const Cluster = z.strictObject({
  id: Id.nullable(),
  name: z.string(),
  /** The host that responded. */
  hostId: Id,
  /** Null when changes are possible, otherwise the reason. */
  readOnlyReason: z.string().nullable(),
  /**
   * A problem that an administrator has to solve, for example that this host lost its membership because of a damaged
   * file.
   */
  notice: z.string().nullable(),
  level: ClusterLevel,
  members: z.array(ClusterMember),
  cpuBaselines: z
    .array(z.strictObject({ vendor: z.string(), model: z.string(), limitedBy: z.array(z.string()) }))
    .optional()
    .meta({ description: 'the CPU model `cluster` for each manufacturer; present while new VMs get it' }),
})
export type Cluster = z.infer<typeof Cluster>

export const ClusterUpdate = z.strictObject({ name: Name })

/** A host that announces itself on the network, and is not a member. */
export const FoundHost = z.strictObject({
  id: Id,
  name: z.string(),
  address: z.string(),
  port: z.number().int(),
  version: z.string(),
  /** Manufacturer and model, when known. */
  model: z.string(),
  /** `new`: it has not been set up yet. `cluster`: it belongs to the cluster that `clusterName` names. */
  state: z.enum(['new', 'ready', 'cluster']),
  clusterName: z.string().nullable(),
})
export type FoundHost = z.infer<typeof FoundHost>

/** Address of a host, optionally with a port, and the code that it shows. */
export const HostAccess = z.strictObject({ address: z.string().min(1).max(300), code: z.string().min(4).max(100) })
export type HostAccess = z.infer<typeof HostAccess>

/** The same with the role of the host that joins. */
export const JoinRequest = HostAccess.extend({
  role: HostRole.default('compute'),
  hostName: HostName.optional().meta({ description: 'a new name for the joining host; by default, it keeps its name' }),
})
export type JoinRequest = z.infer<typeof JoinRequest>

/** `joins`: this host joins the cluster of the one at this address, instead of the other way round. */
export const JoinPlanRequest = JoinRequest.extend({ joins: z.boolean().default(false) })

/** Joins a cluster from the setup page: the code on this host's screen proves that you are its owner. */
export const SetupByJoining = JoinRequest.extend({ setupCode: z.string().min(4).max(100) })

/** The changes on a host when it joins. */
export const JoinPlan = z.strictObject({
  host: z.strictObject({ id: Id, name: z.string(), version: z.string(), vms: z.number().int() }),
  /** One sentence each, for example about a new name. */
  changes: z.array(z.string()),
  /** Problems that have to be solved before it can join; empty when it can. */
  obstacles: z.array(z.string()),
  warnings: z.array(z.string()).optional().meta({ description: 'reasons against the join that do not prevent it' }),
})
export type JoinPlan = z.infer<typeof JoinPlan>

/** The code for adding this host to another cluster, with the end of its validity. */
export const JoinCode = z.strictObject({ code: z.string(), validUntil: Timestamp.nullable() })
export type JoinCode = z.infer<typeof JoinCode>

export const ConfirmName = z.strictObject({ confirmName: z.string().max(300) })

export const LostHostRemoval = ConfirmName.extend({
  recoverVms: z.boolean().default(true).meta({
    description:
      'give its VMs on shared storage to other hosts, where they are off; false for a host that still runs them as a standalone host. VMs that are deleted are the loss `data`',
  }),
})
export type LostHostRemoval = z.infer<typeof LostHostRemoval>
