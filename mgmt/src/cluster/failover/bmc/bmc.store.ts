import { z } from 'zod'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { StoredBmc } from './bmc.schema.ts'

/** By host id. */
export const bmcRecord = defineRecord({
  key: 'bmcs/',
  schema: StoredBmc,
  secrets: { password: 'bmc-password' },
  scope: 'cluster',
})
/** Hosts that are to be powered on again. Written before the command that powers one off, so that any host can finish. */
const powerOnRecord = defineRecord({ key: 'bmc-power-on/', schema: z.strictObject({}), scope: 'cluster' })

export const bmcStore = (store: Store) => ({
  bmcs: openRecords(store, bmcRecord),
  powerOns: openRecords(store, powerOnRecord),
})
