import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { siteKind } from '../../sites/site.kind.ts'
import type { StoredStandby } from '../standby/standby.kind.ts'
import { planKind, type Takeover, takeoverRecord } from './plan.kind.ts'
import { memberIdsOf } from './plan.rules.ts'

/** Each change is a compare-and-swap, so a failover is either abandoned or carried out, never both. */
export function takeoverStore(core: Pick<Core, 'store' | 'hostId'>) {
  const records = openRecords(core.store, takeoverRecord)
  const begun = ({ name, config }: StoredStandby) => ({
    name,
    hostId: core.hostId,
    siteId: config.replication?.siteId ?? null,
    sourceVmId: config.sourceVmId,
  })
  /** The copy of the store on this host may be behind; a commit proves that it is not. */
  const confirmed = async (id: string) => {
    for (;;) {
      const record = await records.get(id)
      if ((await transact(core.store, [records.unchanged(id, record?.revision ?? 0)])) !== undefined) return record
    }
  }

  return {
    records,
    get: async (id: string) => (await records.get(id))?.value,
    /** What a member of a plan has become. A run for a single VM names that VM itself. */
    vmIdOf: async (id: string) => (await records.get(id))?.value.vm?.vmId ?? id,
    ofVm: async (vmId: string) =>
      (await records.listReadable()).findLast(({ value }) => value.vm?.vmId === vmId)?.value,
    /** After any commit, the copy has all earlier ones. */
    catchUp: async () => void (await confirmed('none')),
    getConfirmed: async (id: string) => (await confirmed(id))?.value,

    /** Replaces an earlier attempt, which can then no longer promote. */
    prepare: (standby: StoredStandby, attemptId: string) =>
      records.change(standby.id, current => {
        if (current !== undefined && current.value.status !== 'prepared')
          throw new ApiError('illegal_state', `"${standby.name}" is already failing over.`)
        return { ...begun(standby), status: 'prepared', attemptId, vm: null }
      }),

    /** Without an id, any attempt. */
    async abandon(id: string, attemptId?: string): Promise<void> {
      const record = await confirmed(id)
      if (record?.value.status !== 'prepared') return
      if (attemptId === undefined || attemptId === record.value.attemptId) await records.delete(id, record.revision)
    },

    /** Plans show their VMs by these records, and a source can ask for as long as its site is paired. */
    async forgetUnused(): Promise<void> {
      const done = (await records.listReadable()).filter(({ value }) => value.status === 'done')
      // Read second, so that the plans are no older than the records.
      const planned = (await readKind(core.store, planKind).list()).flatMap(({ config }) => memberIdsOf(config.groups))
      for (const { id, value, revision } of done) {
        const isPaired = value.siteId !== null && (await readKind(core.store, siteKind).has(value.siteId))
        if (!isPaired && !planned.includes(id)) await records.delete(id, revision)
      }
    },
    async promote(
      standby: StoredStandby,
      attemptId: string | null,
      outcome: Pick<Takeover, 'vm' | 'claim' | 'settings'>,
    ): Promise<void> {
      await confirmed(standby.id)
      await records.change(standby.id, current => {
        if (attemptId !== null && current?.value.attemptId !== attemptId)
          throw new ApiError('illegal_state', `The planned failover of "${standby.name}" has been abandoned.`)
        return { ...begun(standby), status: 'promoting', attemptId, ...outcome }
      })
    },
  }
}
