import type { Core } from '../../core/api/ports.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { usedBy } from '../../core/quotas/allocations.ts'
import { quotaRecordOf, storageClaimRecord } from '../../core/quotas/quota.kind.ts'
import type { StorageRecords } from '../storage.store.ts'

const GIB = 2 ** 30
const RENEW_MS = 3_600_000
const LIFETIME_MS = 3 * RENEW_MS
/** An upload is claimed a moment before its record is created. */
const GRACE_MS = 60_000

interface Claim {
  projectId: string
  bytes: number
  isUpload: boolean
  since: number
}

export type StorageClaims = ReturnType<typeof createStorageClaims>

/**
 * The space that this host's uploads and exports take from the quotas of their projects (adr/0120). Other hosts learn of
 * it through records, which only projects with a storage limit get: the others can upload and export without quorum.
 */
export function createStorageClaims(core: Core, uploads: StorageRecords['uploads']) {
  const { store } = core
  const records = openRecords(store, storageClaimRecord)
  const claims = new Map<string, Claim>()
  const inTurn = inTurns()
  let wake = () => {}

  const limitOf = async (projectId: string) =>
    (await openRecords(store, quotaRecordOf(projectId)).get(projectId))?.value.storageGiB ?? null
  const recordOf = ({ projectId, bytes }: Claim) => {
    const expiresAt = new Date(Date.now() + LIFETIME_MS).toISOString()
    return { projectId, hostId: core.hostId, bytes, expiresAt }
  }

  const commit = async (id: string, claim: Claim, addedBytes: number) => {
    const { projectId } = claim
    if ((await limitOf(projectId)) === null) return
    const allocations = [{ projectId, amounts: { storageGiB: addedBytes / GIB } }]
    await transact(store, [records.putting(id, recordOf(claim)), () => ({ allocations })])
  }

  const synchronise = async () => {
    for (const [id, { isUpload, since }] of claims)
      if (isUpload && Date.now() - since > GRACE_MS && !(await uploads.has(id))) claims.delete(id)
    for (const { id, value } of await records.listReadable()) {
      const isOver = value.hostId === core.hostId ? !claims.has(id) : Date.parse(value.expiresAt) < Date.now()
      if (isOver) await records.delete(id)
    }
    for (const [id, claim] of claims) await commit(id, claim, 0)
  }

  return {
    /** Throws `quota_exceeded` when the claim grows beyond the quota, unless it `ignoresLimit`. */
    set: (id: string, owner: InProject, bytes: number, { isUpload = true, ignoresLimit = false } = {}) =>
      inTurn(async () => {
        const claim = { projectId: projectIdOf(owner), bytes, isUpload, since: Date.now() }
        if (ignoresLimit) await commit(id, claim, 0).catch(wake)
        else await commit(id, claim, bytes - (claims.get(id)?.bytes ?? 0))
        claims.set(id, claim)
      }),

    /** It never fails: a record that cannot be deleted now is deleted later. */
    release: (id: string) =>
      inTurn(async () => {
        if (claims.delete(id) && (await records.has(id))) await records.delete(id)
      }).catch(wake),

    /** The ids of this host's claims for the exports of a project. */
    exportsOf: (owner: InProject): string[] =>
      [...claims].flatMap(([id, each]) => (!each.isUpload && each.projectId === projectIdOf(owner) ? id : [])),

    /** Undefined for a project without a storage limit. */
    async quotaOf(owner: InProject): Promise<{ limitGiB: number; usedGiB: number } | undefined> {
      const projectId = projectIdOf(owner)
      const limitGiB = await limitOf(projectId)
      if (limitGiB === null) return undefined
      const { storageGiB } = await usedBy(store, projectId, ['storageGiB'])
      return { limitGiB, usedGiB: storageGiB }
    },

    /** Exports do not outlast the service, and a download without a length claims its bytes when it is resumed. */
    async start() {
      for (const upload of await uploads.list())
        claims.set(upload.id, {
          projectId: projectIdOf(upload),
          bytes: upload.config.sizeBytes,
          isUpload: true,
          since: 0,
        })
      wake = core.workers.add('storage-claims', {
        title: 'Counting uploads and exports against quotas',
        on: ['projects'],
        everyMs: RENEW_MS,
        atOnce: true,
        run: () => inTurn(synchronise),
      }).wake
    },
  }
}
