import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { FeatureLevel } from '../../core/level/level.schema.ts'
import { Version } from './bundle.format.ts'

export { Version }

/** The version in the other slot. */
export const OtherVersion = z.strictObject({
  version: Version,
  state: z.enum(['ready', 'on-trial', 'failed']).meta({
    description:
      'ready: known good; on-trial: has to pass its health check when it boots; failed: did not become healthy, and boots again only when it is selected',
  }),
  triesLeft: z.number().int().nullable().meta({ description: 'Boot attempts that are left to become healthy' }),
  obstacle: z.string().optional().meta({ description: 'Why it cannot be selected: it is below the confirmed level' }),
})

export const StagedUpdate = z.strictObject({
  version: Version,
  sizeBytes: z.number(),
  stagedAt: Timestamp,
  isOlder: z.boolean().meta({ description: 'Installing it requires allowOlder' }),
  level: FeatureLevel.optional().meta({ description: 'Highest feature level that it supports' }),
  obstacle: z.string().optional().meta({ description: 'Why it cannot be installed: it is below the confirmed level' }),
})
export type StagedUpdate = z.infer<typeof StagedUpdate>

/** Description of an update before it is uploaded. */
export const InspectedUpdate = z.strictObject({ version: Version, sizeBytes: z.number(), isOlder: z.boolean() })
export type InspectedUpdate = z.infer<typeof InspectedUpdate>

export const LastUpdate = z.strictObject({
  from: Version,
  to: Version,
  at: Timestamp,
  requestor: z.string(),
  outcome: z.enum(['pending', 'succeeded', 'failed']).meta({
    description: 'pending: the host has to be restarted, or is restarting; failed: the host rolled back automatically',
  }),
  reason: z.string().nullable(),
})
export type LastUpdate = z.infer<typeof LastUpdate>

export const HostLevel = z.strictObject({
  current: FeatureLevel.meta({ description: 'Feature level of the cluster, or of a standalone host' }),
  supported: FeatureLevel.meta({ description: 'Highest level that the running version supports' }),
  confirmed: FeatureLevel.meta({
    description: 'The host does not roll back below it. While it is lower than `supported`, the update is unconfirmed',
  }),
  obstacle: z.string().optional().meta({ description: 'Why the update cannot be confirmed now' }),
})

export const HostUpdate = z.strictObject({
  running: Version,
  isOnTrial: z.boolean().meta({
    description: 'The running version has yet to become healthy; until then no other can be installed',
  }),
  other: OtherVersion.nullable(),
  next: Version.meta({ description: 'The version that boots next' }),
  staged: StagedUpdate.nullable().meta({
    description: 'An update that was received and verified, and can be installed',
  }),
  last: LastUpdate.nullable(),
  level: HostLevel.optional().meta({ description: 'Absent on hosts whose version supports only level 1' }),
})
export type HostUpdate = z.infer<typeof HostUpdate>

export const UpdateInstallRequest = z.strictObject({
  allowOlder: z.boolean().default(false).meta({ description: 'Install a version that is older than the running one' }),
})

/** URLs with a user name or password are rejected, because tasks show them. */
const hasLogin = (address: string): boolean => {
  if (!URL.canParse(address)) return false
  const { username, password } = new URL(address)
  return username !== '' || password !== ''
}

export const UpdateFetchRequest = z.strictObject({
  url: z
    .url({ protocol: /^https?$/ })
    .max(2000)
    .refine(address => !hasLogin(address), 'write the address without a user name and a password')
    .meta({ description: 'URL that the host downloads it from; the signature of the update is verified' }),
})
