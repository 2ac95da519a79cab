import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { isTargetName, parsePortal, portalText } from './iscsi.rules.ts'

/** An address of a target with its port. */
const PortalAddress = z
  .string()
  .max(300)
  .overwrite(text => {
    const found = parsePortal(text)
    return 'problem' in found ? text : portalText(found)
  })
  .superRefine((text, context) => {
    const found = parsePortal(text)
    if ('problem' in found) context.addIssue(found.problem)
  })
  .meta({ description: 'Name or address, with a port unless it is 3260' })

const TargetName = z
  .string()
  .trim()
  .refine(isTargetName, 'enter a target name such as iqn.2026-12.example:disks, without spaces and slashes')
  .meta({ description: 'iSCSI qualified name of the target' })

const text = z.string().regex(/^[\x21-\x7e]+$/, 'use letters, digits and symbols, without spaces')

/** The credentials for CHAP. */
const Login = z.strictObject({ user: text.max(255), password: text.min(1).max(255) })

const SessionLogin = Login.extend({
  mutual: Login.optional().meta({ description: 'Mutual CHAP: the credentials with which the target authenticates' }),
}).refine(({ password, mutual }) => password !== mutual?.password, {
  // Otherwise a false target could have a host answer its own challenge (RFC 7143, 9.2.1).
  message: 'use different passwords for the two directions',
  path: ['mutual', 'password'],
})
export type IscsiLogin = z.infer<typeof SessionLogin>

/** The targets of a host, without the password. */
export const TargetConfig = z.strictObject({
  target: TargetName,
  portals: z.array(PortalAddress).min(1).max(16),
  user: z.string().nullable(),
})
export type TargetConfig = z.infer<typeof TargetConfig>

export const IscsiTarget = z.strictObject({
  id: Id,
  target: z.string(),
  state: z.enum(['connected', 'degraded', 'disconnected']).meta({ description: 'Degraded: some portals are missing' }),
  portals: z.array(z.strictObject({ address: z.string(), connected: z.boolean() })),
  user: z.string().nullable().meta({ description: 'CHAP user; null: none' }),
  mutualUser: z.string().optional().meta({ description: 'CHAP user of the target, with mutual CHAP' }),
  disks: z.array(z.string()).meta({ description: 'Its disks, as /dev/mapper/WWID, regardless of the number of paths' }),
  problem: z.string().nullable().meta({ description: 'Why a portal is not connected' }),
})
export type IscsiTarget = z.infer<typeof IscsiTarget>

export const HostIscsi = z.strictObject({
  initiatorName: z.string().meta({ description: 'Initiator name of this host, which storage systems must allow' }),
  targets: z.array(IscsiTarget),
})
export type HostIscsi = z.infer<typeof HostIscsi>

export const DisconnectCheck = z.strictObject({
  reason: z.string().nullable().meta({ description: 'What has to be done first; null: nothing' }),
})
export type DisconnectCheck = z.infer<typeof DisconnectCheck>

export const DiscoverTargets = z.strictObject({
  address: PortalAddress,
  chap: Login.optional().meta({ description: 'If the storage system requires CHAP for discovery; not stored' }),
})
export type DiscoverTargets = z.infer<typeof DiscoverTargets>
export const FoundTargets = z.strictObject({
  items: z.array(z.strictObject({ target: z.string(), portals: z.array(z.string()) })),
})
export type FoundTargets = z.infer<typeof FoundTargets>

export const ConnectTarget = z.strictObject({
  target: TargetName,
  portals: z.array(PortalAddress).min(1).max(16).meta({ description: 'Each is a path to the same disks' }),
  chap: SessionLogin.optional().meta({ description: 'Not needed if the target checks only the initiator name' }),
})
export type ConnectTarget = z.infer<typeof ConnectTarget>

/** A target that every host of the cluster should be connected to, without the password. */
export const SharedTarget = z.strictObject({
  ...TargetConfig.shape,
  /** Changes with every request: hosts then connect again. */
  version: z.string(),
})
export type SharedTarget = z.infer<typeof SharedTarget>

export const ClusterIscsi = z.strictObject({
  hosts: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      initiatorName: z.string().nullable().meta({ description: 'null for a host that does not respond' }),
    }),
  ),
  targets: z.array(
    z.strictObject({
      id: Id,
      target: z.string(),
      portals: z.array(z.string()),
      user: z.string().nullable().meta({ description: 'CHAP user; null: none' }),
      hosts: z.array(
        z.strictObject({
          id: Id,
          state: z.enum(['connected', 'degraded', 'disconnected', 'unknown']),
          problem: z.string().nullable(),
        }),
      ),
    }),
  ),
})
export type ClusterIscsi = z.infer<typeof ClusterIscsi>
