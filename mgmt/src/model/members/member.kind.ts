import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineCollection, defineRecord } from '../../core/kinds/declarations.ts'

/** The CPU that a host can give its guests under KVM, in libvirt's names. */
export const GuestCpu = z.strictObject({
  vendor: z.string(),
  /** The closest named model. */
  model: z.string(),
  features: z.array(z.string()),
  /** Features of that model which the host lacks. */
  missing: z.array(z.string()),
})
export type GuestCpu = z.infer<typeof GuestCpu>

const Port = z.number().int().min(1).max(65_535)

/**
 * The shared record of a member. The host writes it itself, except for its state, which the host that adds or removes
 * it sets.
 */
export const MemberRecord = z.strictObject({
  format: z.literal(1),
  name: z.string(),
  addresses: z.array(z.string()),
  /** HTTPS port of the UI and the API. */
  port: Port,
  ports: z.strictObject({ api: Port, store: Port, storePeers: Port, gossip: Port }),
  version: z.string(),
  /** The highest feature level that its version supports. */
  level: z.number().int(),
  /** The host does not roll back below this level. Absent means 1. */
  confirmedLevel: z.number().int().optional(),
  state: z.enum(['joining', 'active', 'leaving']),
  voter: z.boolean(),
  /** The host is a voter, and its member of etcd does not respond. */
  isSilent: z.boolean().optional(),
  /** The host only votes. */
  isWitness: z.boolean().optional(),
  /** The room or site with which the host fails. */
  zone: z.string().optional(),
  joinedAt: Timestamp,
  /** Highest x86-64 level that its VMs can have. */
  cpuLevel: z.number().int().optional(),
  /** Absent without KVM. */
  guestCpu: GuestCpu.optional(),
})
export type MemberRecord = z.infer<typeof MemberRecord>
export type Member = MemberRecord & { readonly id: string }

export const memberRecord = defineRecord({ key: 'members/', schema: MemberRecord, scope: 'cluster' })

defineCollection({
  name: 'members',
  noun: 'member',
  servedBy: 'any',
  permissions: { read: 'hosts:read', write: 'settings:write' },
})
