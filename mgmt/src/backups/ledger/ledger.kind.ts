import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { BackupHold } from '../catalog/backup.schema.ts'

const LedgerEntry = z.strictObject({
  id: z.string(),
  time: Timestamp,
  /** It is the backup of a VM of this installation, which would know if it had been deleted. */
  isOwn: z.boolean(),
  /** When this installation began to delete it. */
  deletedAt: Timestamp.optional(),
  /** It is gone, and this installation did not delete it. */
  isMissing: z.boolean().optional(),
  /** The start of the first check that found it complete. Data that is read from then on counts as its verification. */
  completeSince: Timestamp.optional(),
  damage: z.string().optional(),
  /** The target was repaired after the damage was found. */
  isRepaired: z.boolean().optional(),
  /** It stays in effect when its snapshot vanishes, until this installation releases it. */
  hold: BackupHold.optional(),
  /** The time of the hold that was released last, which a list from before the release still shows. */
  releasedHoldAt: Timestamp.optional(),
})
export type LedgerEntry = z.infer<typeof LedgerEntry>

const LedgerPage = z.strictObject({
  targetId: Id,
  /** Each USB drive of a target has a repository of its own. */
  drive: z.string().optional(),
  vmId: Id,
  vmName: z.string(),
  /** The last host of the VM. It tells a VM that was deleted from one that has left with its host. */
  hostId: Id.optional(),
  backups: z.array(LedgerEntry),
})
export type LedgerPage = z.infer<typeof LedgerPage>

/** The backups of one VM that a repository should have, and their condition. Its id begins with that of the target. */
export const ledgerRecord = defineRecord({
  key: 'settings/backup-ledger-',
  schema: LedgerPage,
  scope: { follows: ({ targetId }: LedgerPage) => ({ kind: 'backup-targets', id: targetId }) },
})
