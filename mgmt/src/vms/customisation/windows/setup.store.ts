import { z } from 'zod'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords, type Records } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { GuestNetwork } from '../../../model/guest/cloud-init.schema.ts'
import { WindowsCustomisation, WindowsInstallation } from '../../../model/guest/setup.schema.ts'

const Answers = WindowsCustomisation.extend({
  computerName: z.string(),
  networks: z.array(GuestNetwork.extend({ mac: z.string() })),
  /** Absent for a clone. Without `erasesDisk`, Setup asks where to install. */
  installation: WindowsInstallation.pick({ version: true, edition: true })
    .extend({ erasesDisk: z.boolean() })
    .optional(),
})
export type Answers = z.infer<typeof Answers>

/** It has answers until Setup has ended, and then a problem if that has failed. */
const StoredSetup = z.strictObject({ answers: Answers.optional(), problem: z.string().optional() })

/** By VM. It is not part of the config, which snapshots, clones and backups copy. */
const setupRecord = defineRecord({
  key: 'settings/windows-setup-',
  schema: StoredSetup,
  scope: { follows: 'vms' },
  secrets: {
    'answers.password': 'windows-password',
    'answers.productKey': 'windows-product-key',
    'answers.domain.password': 'windows-domain-password',
  },
})

export type WindowsSetups = Records<z.infer<typeof StoredSetup>>
export const windowsSetups = (store: Store): WindowsSetups => openRecords(store, setupRecord)
