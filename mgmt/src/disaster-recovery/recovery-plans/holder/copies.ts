import { hash } from 'node:crypto'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { succeeds } from '../../../core/lib/succeeds.ts'
import { siteKind } from '../../../sites/site.kind.ts'
import { linkIdOf } from '../../../sites/site.rules.ts'
import { parseContents } from '../../../vms/backup/contents.rules.ts'
import { replicationProgressRecord } from '../../replication/replication.kind.ts'
import { standbyKind, standbyStateRecord } from '../../standby/standby.kind.ts'
import { HOLDER } from '../operations.ts'
import type { PlanContext } from '../plan.context.ts'
import type { Copy, Holding } from './holder.kind.ts'
import { firstHolding, identityOf, relinked, siteIdsOf, withCopy } from './holder.rules.ts'
import { type HolderStore, withReplication } from './holder.store.ts'

const NOTE_MS = 30_000
const MAX_PROOFS = 10_000

export const withReceived = (holding: Holding | undefined, id: string, siteId: string): Holding =>
  withCopy(holding ?? firstHolding(siteId, ''), { id, siteId, isHere: true, isSpent: false })

export type Copies = ReturnType<typeof trackCopies>

/** Keeps track of the sites that have a copy of a VM, also when its replication is deleted or the sites are paired again. */
export function trackCopies(context: PlanContext, store: HolderStore) {
  const { core, sites, vms, standbys } = context
  const { workers } = core
  const noted = new Set<string>()
  let isConverted = false

  const noteSent = async (vmId?: string) => {
    for (const replication of await store.replications()) {
      const { id, config } = replication
      const vm = (vmId === undefined ? !noted.has(id) : config.vmId === vmId) && vms.own(config.vmId)
      if (!vm || !(await store.isAttached(replication))) continue
      await store.change(identityOf(vm), holding => withReplication(holding, replication))
      noted.add(id)
    }
  }

  /** A site chooses the identity of what it sends, so that alone gives it no say about a VM that this site knows. */
  const noteReceived = async () => {
    for (const standby of await readKind(core.store, standbyKind).list()) {
      const { id, config } = standby
      const siteId = config.replication?.siteId
      const { held } = siteId && !noted.has(id) && core.owns(standby) ? await standbys.get(standby) : {}
      if (!siteId || !held) continue
      const identity = identityOf(parseContents(held.contents))
      await store.change(identity, holding => {
        const isItsOwn = holding ? siteIdsOf(holding).includes(siteId) : store.vmsOf(identity).length === 0
        return isItsOwn ? withReceived(holding, id, siteId) : undefined
      })
      noted.add(id)
    }
  }

  /** The only holdings that are deleted: of a VM that has never failed over, and whose replicas here are gone. */
  const forgetUnused = async () => {
    for (const { id, value, revision } of await store.records.listReadable()) {
      if (value.claim.epoch > 0 || value.siteId === null || value.copies.some(({ isHere }) => !isHere)) continue
      const exist = await Promise.all(value.copies.map(copy => readKind(core.store, standbyKind).has(copy.id)))
      if (!exist.includes(true) && store.vmsOf(id).length === 0) await store.records.delete(id, revision)
    }
  }

  const noter = workers.add('replica-holders', {
    title: 'Noting which sites have copies of VMs',
    everyMs: NOTE_MS,
    async run() {
      // Writing a holding that was derived from older records converts it.
      if (!isConverted) for (const identity of (await store.all()).keys()) await store.change(identity, same => same)
      isConverted = true
      await noteSent()
      await noteReceived()
      await forgetUnused()
    },
  })

  /** The copies at sites that are gone or silent, any of which may be this one under a new id. */
  const strayCopies = async (siteId: string) =>
    (await store.records.listReadable()).flatMap(({ id: identity, value }) =>
      value.copies
        .filter(copy => copy.siteId === siteId || sites.find(copy.siteId)?.state.status !== 'connected')
        .map(copy => ({ identity, copy })),
    )

  /** Only the two ends of a replication know its id. A proof names its link and its end, so it cannot be passed on. */
  const proverFor = async (siteId: string) => {
    const site = await readKind(core.store, siteKind).get(siteId)
    const linkId = site ? linkIdOf(site) : siteId
    return ({ id }: Copy, isTarget: boolean) => hash('sha256', `${linkId} ${id} ${isTarget}`, 'base64url')
  }

  /** Returns the proofs of this site for the copies that the other has proved. */
  const recognise = async (siteId: string, proofs: readonly string[]) => {
    const told = new Set(proofs)
    const proofOf = await proverFor(siteId)
    const proved = (await strayCopies(siteId)).filter(({ copy }) => told.has(proofOf(copy, !copy.isHere)))
    for (const { identity, copy } of proved)
      await store.change(identity, holding => holding && relinked(holding, copy.siteId, siteId))
    return proved.map(({ copy }) => proofOf(copy, copy.isHere))
  }
  sites.handle(HOLDER.introduce, async ({ proofs }, { siteId }) => ({
    proofs: siteId === null ? [] : await recognise(siteId, proofs),
  }))

  return {
    noteSent,

    /** Finds out which of the connected sites have the copies of those that are not. */
    async introduce(holdings: readonly Holding[], timeoutMs: number): Promise<void> {
      const connectedIds = sites.list().flatMap(({ id, state }) => (state.status === 'connected' ? id : []))
      const strays = holdings.flatMap(({ copies }) => copies.filter(copy => !connectedIds.includes(copy.siteId)))
      if (strays.length === 0) return
      const ask = async (siteId: string) => {
        const proofOf = await proverFor(siteId)
        const proofs = strays.slice(-MAX_PROOFS).map(copy => proofOf(copy, copy.isHere))
        const options = { timeoutMs, signal: workers.signal }
        const response = await sites.call(siteId, HOLDER.introduce, { proofs }, options)
        if (response.proofs.length) await recognise(siteId, response.proofs)
      }
      await Promise.all(connectedIds.map(id => succeeds(ask(id))))
    },

    async start() {
      const options = { signal: workers.signal, log: core.log }
      const changed = (id: string, isCopy: boolean) => (isCopy ? noted.has(id) || noter.wake() : noted.delete(id))
      await openRecords(core.store, replicationProgressRecord).follow(
        (id, record) => changed(id, Boolean(record?.value.standby)),
        options,
      )
      await openRecords(core.store, standbyStateRecord).follow(
        (id, record) => changed(id, Boolean(record?.value.held)),
        options,
      )
    },
  }
}
