import { z } from 'zod'
import { defineRecord } from '../core/kinds/declarations.ts'

/** This host has lost its membership, and its former cluster may be using the volume or image with this id. */
export const disputedFileRecord = defineRecord({
  key: 'settings/disputed-file-',
  schema: z.strictObject({}),
  scope: 'host',
})
