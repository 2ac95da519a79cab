import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

/** Optional software that ships with LimiQuantix, and is merged into the running system only on hosts that use it. */
export const ExtensionName = z.enum(['ceph'])
export type ExtensionName = z.infer<typeof ExtensionName>

export const ExtensionStatus = z.strictObject({
  state: z.enum(['missing', 'available', 'active']).meta({
    description:
      'missing: the host has none for its version, so it must be uploaded; available: on the host, but not used; active: its programs can be run',
  }),
  version: z.string().nullable().meta({ description: 'The version of the host that it belongs to' }),
  sizeBytes: z.number().nullable(),
})
export type ExtensionStatus = z.infer<typeof ExtensionStatus>

export const HostExtension = z.strictObject({ name: ExtensionName, ...ExtensionStatus.shape })
export type HostExtension = z.infer<typeof HostExtension>

export const HostExtensions = z.strictObject({ items: z.array(HostExtension) })
export type HostExtensions = z.infer<typeof HostExtensions>

export const ExtensionParams = z.strictObject({ id: Id, name: ExtensionName })
export const ExtensionQuery = z.strictObject({
  version: z
    .string()
    .regex(/^[0-9][A-Za-z0-9.~^-]{0,31}$/)
    .optional()
    .meta({ description: 'Version of the host that it is for; default: that of this host' }),
})
