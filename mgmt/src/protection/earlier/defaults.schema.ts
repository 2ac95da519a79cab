import { z } from 'zod'
import { ResourceRef } from '../../core/api/common.schema.ts'

export const UnsafeDefaultId = z
  .enum(['mac-spoofing', 'reach', 'tags', 'memory-limit', 'mixed-disks', 'plain-memory', 'outsider-grants'])
  .meta({ title: 'UnsafeDefaultId' })
export type UnsafeDefaultId = z.infer<typeof UnsafeDefaultId>

export const UnsafeDefault = z
  .strictObject({
    id: UnsafeDefaultId,
    title: z.string(),
    remedy: z.string(),
    resources: z.array(ResourceRef).meta({ description: 'where to apply the remedy; at most 100, by name' }),
    total: z.int().meta({ description: 'of these resources' }),
  })
  .meta({ title: 'UnsafeDefault' })
export type UnsafeDefault = z.infer<typeof UnsafeDefault>

export const UnsafeDefaultList = z.strictObject({ items: z.array(UnsafeDefault) }).meta({ title: 'UnsafeDefaultList' })
