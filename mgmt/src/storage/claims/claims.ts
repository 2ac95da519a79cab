import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { together } from '../../core/lib/together.ts'
import { disputedIds } from '../disputed-files.ts'
import { StorageNotReady } from '../not-ready.rules.ts'
import type { StorageRecords, StoredVolume } from '../storage.store.ts'
import { type Claim, foreignAmong, type Holder, heldElsewhere, inherits, isNamed, verdictOn } from './claim.rules.ts'
import type { ClaimPort } from './claims.port.ts'
import type { ClaimChange, ClaimDriver } from './pool-claims.port.ts'

/** The steps of one operation share a reading that names this host. Any other result is read again. */
const SHARED_MS = 5_000
/** Another host may change a claim at the same moment. */
const ATTEMPTS = 5

const NEEDS_QUORUM = 'Not possible without quorum. If the other hosts are lost, force quorum first.'

export interface ClaimContext {
  readonly core: Pick<Core, 'store' | 'hostStore' | 'owns' | 'log'>
  readonly volumes: Pick<StorageRecords['volumes'], 'get' | 'find' | 'all' | 'unchanged'>
  /** Undefined for a pool that no other host uses. Throws for one that this host does not have. */
  driverOf(poolId: string): ClaimDriver | undefined
  self(): Holder
}

export interface Claims extends ClaimPort {
  /** False when the files of a volume in this pool have to stay. Throws while that cannot be found out. */
  mayDelete(poolId: string, volumeId: string): Promise<boolean>
  /** Removes the claim on a volume whose files are deleted. */
  release(poolId: string, volumeId: string): Promise<void>
  /** The volumes of a pool that hosts with another store hold. */
  foreignIds(poolId: string): Promise<Set<string>>
  /** Claims what hosts other than these hold in a pool, which no other installation uses any more. */
  takeAbandoned(poolId: string, memberIds: readonly string[]): Promise<void>
  /** Claims the volumes of this host in a pool, and updates its other claims there. False while something is left. */
  update(poolId: string): Promise<boolean>
}

type Reading = ReadonlyMap<string, readonly Claim[]>

const noQuorum = (name: string, [claim]: readonly Claim[]) =>
  new StorageNotReady('illegal_state', `Not possible without quorum: by its pool, ${claim?.hostName} holds "${name}".`)

/** The one place that decides whether this host may use or delete a volume in a shared pool. */
export function createClaims({ core, volumes, driverOf, self }: ClaimContext): Claims {
  const inTurn = inTurnsByKey()
  const latest = new Map<string, Reading>()
  const read = cachedByKey(async (poolId): Promise<Reading> => {
    const reading = Map.groupBy((await driverOf(poolId)?.list()) ?? [], ({ volumeId }) => volumeId)
    latest.set(poolId, reading)
    return reading
  }, SHARED_MS)
  const readNow = (poolId: string) => {
    read.forget(poolId)
    return read(poolId)
  }

  /** Whether the condition holds does not matter: the commit brings the copy of the store up to date. */
  const hasQuorum = (volumeId: string) =>
    transact(core.store, [volumes.unchanged(volumeId, 0)]).then(
      () => true,
      error => (error instanceof ApiError && error.code === 'unavailable' ? false : Promise.reject(error)),
    )
  const requireQuorum = async (volumeId: string | undefined) => {
    if (volumeId === undefined || (await hasQuorum(volumeId))) return
    throw new ApiError('illegal_state', NEEDS_QUORUM)
  }
  const isOwn = async (volumeId: string) => {
    const record = await volumes.get(volumeId)
    return record !== undefined && core.owns(record)
  }
  const claiming = (volumeId: string, reading: Reading): ClaimChange => ({
    volumeId,
    from: reading.get(volumeId) ?? [],
    to: { ...self(), volumeId },
  })

  /**
   * Reads, plans and writes. A plan asks the store after the pool was read, so a host that has lost a volume in between
   * finds either its record or its claim changed. False when the pool takes no change.
   */
  const change = async (poolId: string, plan: (reading: Reading) => Promise<readonly ClaimChange[]>) => {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const reading = await readNow(poolId)
      const changes = await plan(reading)
      if (changes.length === 0) return true
      const outcome = await driverOf(poolId)
        ?.replace(changes)
        .finally(() => read.forget(poolId))
      if (outcome === 'outdated') continue
      if (outcome === 'blocked') return false
      const written = changes.map(({ volumeId, to }) => [volumeId, to ? [to] : []] as const)
      if (latest.get(poolId) === reading) latest.set(poolId, new Map([...reading, ...written]))
      return true
    }
    throw new StorageNotReady('unavailable', 'Another host is changing the holders of volumes in the pool. Try again.')
  }

  const inPools = async (
    volumeIds: readonly string[],
    work: (poolId: string, records: StoredVolume[]) => Promise<unknown>,
  ) => {
    const records = (await Promise.all(volumeIds.map(id => volumes.get(id)))).flatMap(record => record ?? [])
    const byPool = Map.groupBy(records, ({ config }) => config.poolId)
    await together([...byPool].map(async ([poolId, group]) => driverOf(poolId) && (await work(poolId, group))))
  }
  const areHeld = async (poolId: string, records: readonly StoredVolume[]) => {
    const reading = await read(poolId)
    return records.every(({ id }) => verdictOn(reading.get(id) ?? [], self()) === 'own')
  }

  /** The claims that are due for these volumes; throws for one that this host may not use. */
  const review = async (records: readonly StoredVolume[], reading: Reading, isVouched = false) => {
    const claimsOf = ({ id }: StoredVolume) => reading.get(id) ?? []
    for (const record of records) {
      const holder = foreignAmong(claimsOf(record), self())
      if (holder !== undefined) throw heldElsewhere(record.name, holder, self())
    }
    // A removed host that claimed a volume unasked would lock its former cluster out.
    const disputed = isVouched ? new Set() : await disputedIds({ core })
    const due = records.filter(
      each => core.owns(each) && !disputed.has(each.id) && verdictOn(claimsOf(each), self()) !== 'own',
    )
    const [first] = due
    if (first === undefined) return []
    if (!(await hasQuorum(first.id))) {
      const taken = due.find(each => verdictOn(claimsOf(each), self()) !== 'free')
      if (taken !== undefined) throw noQuorum(taken.name, claimsOf(taken))
      return []
    }
    for (const { id, name } of due)
      if (!(await isOwn(id))) throw new ApiError('illegal_state', `"${name}" belongs to another host by now.`)
    return due.map(({ id }) => claiming(id, reading))
  }

  /** All changes that are due in a pool. It is complete unless some have to wait for quorum, or for their holder. */
  const reviewPool = async (poolId: string, reading: Reading) => {
    const disputed = await disputedIds({ core })
    const verdictOf = (id: string) => verdictOn(reading.get(id) ?? [], self())
    const own = [...volumes.all()].filter(each => core.owns(each) && each.config.poolId === poolId)
    const ownIds = new Set(own.flatMap(({ id, phase }) => (phase === 'ready' ? id : [])))
    const named = [...reading].flatMap(([id, claims]) => (claims.some(core.owns) && !ownIds.has(id) ? id : []))
    const due = [...[...ownIds].filter(id => verdictOf(id) !== 'own'), ...named]
    const possible = due.filter(id => verdictOf(id) !== 'foreign' && !disputed.has(id))
    const changes: ClaimChange[] = []
    if (possible[0] !== undefined && !(await hasQuorum(possible[0]))) return { changes, isComplete: false }
    for (const id of possible) {
      const [record, verdict] = [await volumes.get(id), verdictOf(id)]
      if (record?.config.poolId !== poolId) changes.push({ ...claiming(id, reading), to: undefined })
      // The claim on a volume of another host is renewed too, so that its owner can take it.
      else if (verdict === 'free' || (verdict === 'peer' && core.owns(record))) changes.push(claiming(id, reading))
    }
    return { changes, isComplete: [...ownIds].every(id => verdictOf(id) !== 'foreign') }
  }

  /** A full pool keeps no VM off: the claim that stays is that of a host which obeys the same store. */
  const hold = (volumeIds: readonly string[], isVouched = false) =>
    inPools(volumeIds, async (poolId, records) => {
      // The VMs of a failover arrive together, so the first one claims for those that wait for their turn.
      const plan = async (reading: Reading) => {
        const due = await review(records, reading, isVouched)
        const others = due.length === 0 ? [] : (await reviewPool(poolId, reading)).changes
        return [...due, ...others.filter(({ volumeId }) => !due.some(each => each.volumeId === volumeId))]
      }
      if (await areHeld(poolId, records)) return
      await inTurn(poolId, async () => (await areHeld(poolId, records)) || (await change(poolId, plan)))
    })

  /** Claims the volumes whose holders match, on the word of an administrator. */
  const take = async (poolId: string, matches: (claim: Claim) => boolean) => {
    const plan = async (reading: Reading) => {
      const ids = [...reading].flatMap(([id, claims]) => (claims.some(matches) ? id : []))
      await requireQuorum(ids[0])
      return ids.map(id => claiming(id, reading))
    }
    if (!(await inTurn(poolId, () => change(poolId, plan))))
      throw new StorageNotReady(
        'unavailable',
        'The pool cannot record the new holder: it is full, or locked by a host.',
      )
  }

  const update = async (poolId: string) => {
    let isComplete = true
    const plan = async (reading: Reading) => {
      const found = await reviewPool(poolId, reading)
      isComplete = found.isComplete
      return found.changes
    }
    return (await inTurn(poolId, () => change(poolId, plan))) && isComplete
  }

  return {
    update,
    hold: volumeIds => hold(volumeIds),
    check: (volumeIds, takeFrom) =>
      inPools(volumeIds, async (poolId, records) => {
        const reading = await readNow(poolId)
        const { taken = [], others = [] } = Object.groupBy(records, ({ id }) =>
          reading.get(id)?.some(claim => isNamed(claim, takeFrom)) ? 'taken' : 'others',
        )
        await requireQuorum(taken[0]?.id)
        await review(others, reading)
      }),

    async vouch(volumeIds, takeFrom) {
      const isTaken = (claim: Claim) => volumeIds.includes(claim.volumeId) && isNamed(claim, takeFrom)
      await inPools(volumeIds, poolId => take(poolId, isTaken))
      await hold(volumeIds, true)
    },

    async takeFromFailed(hostId, volumeIds) {
      const ids = new Set(volumeIds ?? [...volumes.all()].map(({ id }) => id))
      const poolIds = new Set([...volumes.all()].flatMap(({ id, config }) => (ids.has(id) ? config.poolId : [])))
      const isLost = (claim: Claim) => ids.has(claim.volumeId) && claim.hostId === hostId && inherits(self(), claim)
      const problems = [...poolIds].map(async poolId => {
        try {
          if (driverOf(poolId) !== undefined) await take(poolId, isLost)
          return []
        } catch (error) {
          if (error instanceof ApiError && error.message === NEEDS_QUORUM) throw error
          // The pool is the local storage of another host, or this one is a witness.
          if (error instanceof ApiError && error.code === 'not_found') return []
          core.log.warn({ err: error, pool: poolId }, 'the volumes of a failed host cannot be claimed')
          return error instanceof ApiError ? error.message : 'Check the host log.'
        }
      })
      return (await together(problems)).flat()
    },

    takeAbandoned: async (poolId, memberIds) => await take(poolId, ({ hostId }) => !memberIds.includes(hostId)),

    knownRefusal(volumeId) {
      const record = volumes.find(volumeId)
      const holder = record && foreignAmong(latest.get(record.config.poolId)?.get(volumeId) ?? [], self())
      return record && holder && heldElsewhere(record.name, holder, self()).message
    },

    async foreignIds(poolId) {
      const reading = [...(await read(poolId))]
      return new Set(reading.flatMap(([id, claims]) => (verdictOn(claims, self()) === 'foreign' ? id : [])))
    },

    async mayDelete(poolId, volumeId) {
      if (driverOf(poolId) === undefined) return true
      const claims = (await readNow(poolId)).get(volumeId) ?? []
      const verdict = verdictOn(claims, self())
      if (verdict !== 'peer') return verdict !== 'foreign'
      if (!(await hasQuorum(volumeId))) throw noQuorum((await volumes.get(volumeId))?.name ?? volumeId, claims)
      // Any host deletes what a move has left behind in a pool.
      const record = await volumes.get(volumeId)
      return record?.config.poolId !== poolId || core.owns(record)
    },

    async release(poolId, volumeId) {
      const from = latest.get(poolId)?.get(volumeId) ?? []
      if (from.length === 0) return
      await driverOf(poolId)
        ?.replace([{ volumeId, from, to: undefined }])
        .catch(error => core.log.warn({ err: error, volume: volumeId }, 'the claim on a deleted volume remains'))
      read.forget(poolId)
    },
  }
}
