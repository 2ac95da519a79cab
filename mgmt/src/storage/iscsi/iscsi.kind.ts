import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { type IscsiLogin, SharedTarget, TargetConfig } from './iscsi.schema.ts'

const Password = z.strictObject({
  password: z.string(),
  mutual: z.strictObject({ user: z.string(), password: z.string() }).optional(),
})
const PASSWORDS = { password: 'chap-password', 'mutual.password': 'mutual-chap-password' } as const

export const secretsOf = ({ user: _, ...secrets }: IscsiLogin): z.infer<typeof Password> => secrets

/**
 * Targets without a standard name are stored where earlier versions do not read: one of them would hide all others there.
 * Passwords are in separate records, which are never returned.
 */
export const hostTargetRecord = defineRecord({ key: 'settings/iscsi-target-', schema: TargetConfig, scope: 'host' })
export const otherHostTargetRecord = defineRecord({
  key: 'settings/iscsi-target-other-',
  schema: TargetConfig,
  scope: 'host',
})
export const hostPasswordRecord = defineRecord({
  key: 'settings/iscsi-password-',
  schema: Password,
  secrets: PASSWORDS,
  scope: 'host',
})

/** The targets that all hosts connect to. A host that leaves the cluster stays connected. */
export const sharedTargetRecord = defineRecord({
  key: 'settings/iscsi-shared-',
  schema: SharedTarget,
  scope: 'installation',
})
export const otherSharedTargetRecord = defineRecord({
  key: 'settings/iscsi-other-shared-',
  schema: SharedTarget,
  scope: 'installation',
})
export const sharedPasswordRecord = defineRecord({
  key: 'settings/iscsi-secret-',
  schema: Password,
  secrets: PASSWORDS,
  staysInCluster: false,
  scope: 'installation',
})

/** The version of a shared target that this host has connected to. */
export const followedTargetRecord = defineRecord({
  key: 'settings/iscsi-followed-',
  schema: z.strictObject({ version: z.string() }),
  scope: 'host',
})
