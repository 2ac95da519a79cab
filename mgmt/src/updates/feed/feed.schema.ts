import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { FORCE } from '../../host/guest-shutdown/guest-shutdown.schema.ts'
import { UpdateFetchRequest, Version } from '../host/update.schema.ts'

export const FeedUrl = z.string().trim().pipe(UpdateFetchRequest.shape.url)

/** A version in the feed. Later versions may add fields, which are ignored. */
const Release = z.object({
  version: Version,
  architecture: z.string().max(32),
  /** The highest feature level that it supports. */
  level: z.number().int().positive(),
  releasedAt: Timestamp,
  hasSecurityFixes: z.boolean(),
  summary: z.string().max(2000),
  /** The URL of the update file, usually relative to that of the feed. */
  file: z.string().max(2000),
  sizeBytes: z.number().int().positive(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
})
export type Release = z.infer<typeof Release>

export const FeedContent = z.object({ issuedAt: Timestamp, expiresAt: Timestamp, releases: z.array(Release) })
export type FeedContent = z.infer<typeof FeedContent>

export const UpdateFeedSettings = z.strictObject({
  enabled: z.boolean().default(true).meta({ description: 'false: hosts never check for new versions' }),
  url: FeedUrl.nullable()
    .default(null)
    .meta({ description: 'null for the feed that the image was built with, if any' }),
})
export type UpdateFeedSettings = z.infer<typeof UpdateFeedSettings>

export const AvailableUpdate = z.strictObject({
  version: Version,
  releasedAt: Timestamp,
  summary: z.string(),
  sizeBytes: z.number(),
  hasSecurityFixes: z
    .boolean()
    .meta({ description: 'Some version that is newer than a running one has security fixes' }),
})
export type AvailableUpdate = z.infer<typeof AvailableUpdate>

export const UpdateFeed = z.strictObject({
  url: z.string().nullable().meta({ description: 'The feed that hosts follow; null when there is none' }),
  defaultUrl: z.string().nullable().meta({ description: 'The feed that the image was built with' }),
  status: z.enum(['off', 'checking', 'current', 'unreachable', 'invalid', 'replayed', 'expired']).meta({
    description:
      'invalid: not signed with a trusted key, or unreadable; replayed: older than one that this host has read',
  }),
  problem: z.string().nullable().meta({ description: 'Why new versions may be missing' }),
  checkedAt: Timestamp.nullable().meta({ description: 'The last attempt to read the feed' }),
  issuedAt: Timestamp.nullable().meta({ description: 'When the last accepted feed was signed' }),
  available: AvailableUpdate.nullable().meta({ description: 'The version to install next, if any host is behind' }),
})
export type UpdateFeed = z.infer<typeof UpdateFeed>

export const FeedInstallRequest = z.strictObject({
  version: Version.meta({ description: 'A version that the feed lists' }),
  moveVms: z.boolean().default(true).meta({
    description: 'In a cluster, migrate VMs if possible; the others are shut down, and start again after the restart',
  }),
  force: z.boolean().optional().meta(FORCE),
})
export type FeedInstallRequest = z.infer<typeof FeedInstallRequest>
