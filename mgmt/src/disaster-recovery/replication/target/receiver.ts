import type { Duplex } from 'node:stream'
import { diskName } from '../../../backups/catalog/disk-name.rules.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { newId } from '../../../core/lib/id.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { suffixedName, withFreeName } from '../../../core/store/own.ts'
import type { RunContext } from '../../../core/workers/workers.ts'
import { LIMITS } from '../../../model/hardware/limits.rules.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import { type Contents, parseContents, volumeIn } from '../../../vms/backup/contents.rules.ts'
import { withSourceLimit } from '../../standby/abandonment.rules.ts'
import { type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import { isHandedOver, isOfVm } from '../../standby/update.ts'
import type { ReplicaDisk, ReplicaState } from '../engine/engine.driver.ts'
import { CONFIRM, GET_POSITION, TRANSFER, type TransferRequest } from '../protocol.rules.ts'
import { explain, type ReplicationContext } from '../replication.context.ts'
import { confined, requireGrant, requirePools } from './admission.rules.ts'
import { relocate } from './relocation.ts'
import type { ReplicaStates } from './replica-state.ts'
import { createVolumeFor, discardVolume, keyPoolOf, poolOf, volumeProvider } from './volumes.ts'

const OPERATION = 'its disks are being updated'
const RETRY_MS = 10_000
/** A queued log is applied by then, so that a pool which has filled up since its commit is noticed. */
const BATCH_MS = 600_000
/** Beside the size of the disks, for the headers and settings in queued logs. */
const QUEUE_MARGIN_BYTES = 256 * 1024 ** 2
/** They go into the store. With UEFI variables and a TPM, they usually have a small part of this. */
const MAX_SETTINGS_BYTES = 384 * 1024
const MAX_NETWORK_NAME = 100
const KEY_VOLUME_BYTES = 1024 ** 2

type How = { caller: SiteCaller; capturedAt: string; isFrozen: boolean; signal: AbortSignal }

const timeBefore = (ageMs: number) => new Date(Date.now() - ageMs).toISOString()

function readSent(json: string | undefined, { config }: StoredStandby): Contents {
  if (Buffer.byteLength(json ?? '') > MAX_SETTINGS_BYTES)
    throw new ApiError('too_large', 'The settings and the firmware state of the VM are too large to be replicated.')
  try {
    const contents = parseContents(json ?? '')
    const { disks } = contents.config
    const isSize = (bytes: number) => bytes > 0 && bytes <= LIMITS.diskGiB.max * 2 ** 30
    const valid = disks.filter(({ id }) => isSize(volumeIn(contents, id).sizeBytes)).map(({ id }) => diskName(id))
    const hasShortNames = Object.values(contents.networks).every(name => name.length <= MAX_NETWORK_NAME)
    if (hasShortNames && contents.id === config.sourceVmId && new Set(valid).size === disks.length) return contents
    throw new Error('they describe another VM, or impossible disks or networks')
  } catch (cause) {
    throw new ApiError('invalid_request', 'The target cannot read the settings of the VM. Update its hosts.', { cause })
  }
}

/** Takes the cycles of the replicas on this host, and applies their logs. */
export function createReceiver(context: ReplicationContext, states: ReplicaStates) {
  const { core, engine, standbys, ports } = context
  const store = openKind(core, standbyKind)
  const workers = core.workers.group()
  const provideVolumes = volumeProvider(context)
  const inTurn = inTurnsByKey()
  const transfers = new Map<string, AbortController>()
  /** When the last cycle of each replica ended. */
  const heardAt = new Map<string, number>()
  const batchTimers = new Map<string, NodeJS.Timeout>()

  /** To a source, the replicas of other sources do not exist. */
  const requireOwn = async (id: string, caller: SiteCaller) => {
    requireGrant(caller)
    await context.vms.whenRecovered()
    const standby = await store.get(id)
    if (standby?.config.replication?.siteId === caller.siteId && core.owns(standby)) return standby
    const message = 'The standby VM has failed over, or was deleted at the target. Delete this replication.'
    throw new ApiError('not_found', message, { details: { standby: 'gone' } })
  }

  /** The ids of the replicas for which an administrator of this site is waiting. */
  const awaited = new Set<string>()
  const refusePaused = ({ id, config }: StoredStandby) => {
    if (!config.enabled && !awaited.has(id))
      throw new ApiError('illegal_state', 'The standby VM is paused at the target.')
  }

  /** Deletes the logs of a standby that is gone, and the volumes that only its points have needed. */
  const removeRemains = async (id: string) => {
    const { commit, volumeIds } = await engine.state(id)
    for (const volumeId of volumeIds)
      if (!commit?.disks.some(disk => disk.volumeId === volumeId) && !isOfVm(context, volumeId))
        await discardVolume(context, volumeId)
    await engine.remove(id)
    heardAt.delete(id)
  }

  /** Also ends what a crash has left of a failover or a deletion. */
  const maintain = async (id: string, signal: AbortSignal) => {
    clearTimeout(batchTimers.get(id))
    batchTimers.delete(id)
    const standby = await store.get(id)
    if (standby !== undefined && (await isHandedOver(context, standby))) await standbys.forget(standby)
    if (standby === undefined || !(await store.has(id))) return await removeRemains(id)
    const before = await standbys.get(standby)
    try {
      if ((await engine.state(id)).isSealed) {
        // A failover may have been interrupted just after its VM had taken copies of the disks.
        if (before.spareVolumeIds.some(volumeId => isOfVm(context, volumeId))) await standbys.pause(standby)
        await engine.setSealed(id, false)
      }
      await states.settle(standby, signal)
      if (before.error !== null) await standbys.change(standby, { error: null })
    } catch (cause) {
      const error = signal.aborted ? before.error : explain(context, cause)
      if (error !== before.error) await standbys.change(standby, { error })
      throw cause
    }
  }
  const upkeep = workers.addKeyed('replica-logs', {
    title: 'Applying changes to replicas',
    alert: false,
    mayHang: true,
    retryMs: RETRY_MS,
    async run(id, { signal, again }: RunContext) {
      await context.vms.whenRecovered()
      await core.tasks.whileIdle([id], OPERATION, signal, until =>
        maintain(id, until).catch(error => (until.aborted ? again(0) : Promise.reject(error))),
      )
    },
  })

  /** The logs of a replica in an encrypted pool get a key in that pool. */
  const provideKey = async (standby: StoredStandby, disks: ReplicaDisk[], how: Pick<How, 'isFrozen' | 'signal'>) => {
    const poolIdOf = (volumeId = '') => ports.storage.describeVolume(volumeId)?.poolId ?? ''
    const poolIds = disks.map(({ volumeId }) => poolIdOf(volumeId))
    const poolId = await keyPoolOf(context, poolIds)
    if (poolId === undefined) return undefined
    const current = (await engine.state(standby.id)).commit?.keyVolumeId
    if (poolIdOf(current) === poolId || (current && how.isFrozen)) return current
    if (how.isFrozen) throw new ApiError('in_use', 'The changes have to wait until the task of the standby has ended.')
    const volume = { id: newId(), name: `${standby.name.slice(0, 50)}-log-key`, sizeBytes: KEY_VOLUME_BYTES, poolId }
    await states.addSpare(standby, [volume.id], { isKey: true })
    await createVolumeFor(context, standby, volume, how.signal)
    return volume.id
  }

  /** What makes a commit a recovery point. */
  const pointOptions = async (standby: StoredStandby, disks: ReplicaDisk[], how: Pick<How, 'isFrozen' | 'signal'>) => {
    const { hours, maxBytes } = await states.retentionOf(standby, disks)
    const maxPointBytes = hours === 0 ? Number.MAX_SAFE_INTEGER : maxBytes
    return { maxPointBytes, keyVolumeId: await provideKey(standby, disks, how) }
  }

  /** Shows at this site why cycles are refused. The sizes in the message change each time, which is not worth a write. */
  const noteRefusal = async (standby: StoredStandby, refusal: string | null) => {
    const gist = (text?: string | null) => text?.replace(/\d\S* \w+/g, '')
    if (gist((await standbys.get(standby)).refusal) === gist(refusal)) return
    await standbys.change(standby, { refusal })
  }

  /** A replica follows the name of its source, unless an administrator of this site has given it another one. */
  const followName = async ({ id, name }: StoredStandby, before: string, wanted: string) => {
    if (wanted !== before && [before, suffixedName(before, id)].includes(name))
      await withFreeName(wanted, id, free => store.update(id, { name: free }))
  }

  const wakeIfDue = async (standby: StoredStandby, { isApplyDue, volumeIds }: ReplicaState) => {
    const { spareVolumeIds } = await standbys.get(standby)
    if (isApplyDue || spareVolumeIds.some(id => !volumeIds.includes(id))) upkeep.wake(standby.id)
  }

  const receive = async (
    { id, position, contents: sent }: TransferRequest,
    how: How,
    accept: () => Promise<Duplex>,
  ) => {
    const { caller, isFrozen, signal } = how
    const standby = await requireOwn(id, caller)
    refusePaused(standby)
    if ((await engine.state(id)).isSealed) throw new ApiError('illegal_state', 'The standby VM is failing over.')
    const last = await states.publish(standby)
    // A source must not date its changes back to a time that a user will choose as a good one.
    const earliest = Math.max(heardAt.get(id) ?? 0, last ? Date.parse(last.capturedAt) + 1 : 0)
    const capturedAt = new Date(Math.max(Date.parse(how.capturedAt), Math.min(earliest, Date.now()))).toISOString()
    const { held, formerVm } = await standbys.get(standby)
    const read = readSent(sent ?? held?.contents, standby)
    const contents = caller.siteId === null ? read : confined(read, standby.hostId, formerVm)
    if (sent && held) await followName(standby, parseContents(held.contents).name, contents.name)
    if (!isFrozen) await states.expire(standby, Date.now())
    // A removed disk that has just expired may be what the site's limit is used up by.
    await wakeIfDue(standby, { ...(await engine.state(id)), isApplyDue: false })
    const volumes = await provideVolumes(standby, { ...how, contents })
    const disks = volumes.map(({ id, volumeId, sizeBytes }) => ({ name: diskName(id), volumeId, sizeBytes }))
    const maxQueuedBytes = disks.reduce((sum, { sizeBytes }) => sum + sizeBytes, QUEUE_MARGIN_BYTES)
    const note = sent && JSON.stringify(contents)
    const request = { replicaId: id, checkpoint: position, capturedAt, disks, note, isFrozen, maxQueuedBytes }
    const whole = { ...request, ...(await pointOptions(standby, disks, how)) }
    const { changedBytes, state } = await engine.receive(await accept(), whole, signal).catch(async error => {
      upkeep.wake(id)
      if (!(error instanceof ApiError) || error.code !== 'no_space') throw error
      // Queued logs take space, and have been promised more than most of them need.
      for (const other of await engine.list()) if ((await engine.state(other)).queuedLogs > 0) upkeep.wake(other)
      await noteRefusal(standby, explain(context, error))
      throw error
    })
    heardAt.set(id, Date.now())
    if (!batchTimers.has(id)) batchTimers.set(id, setTimeout(() => upkeep.wake(id), BATCH_MS).unref())
    await states.publish(standby, changedBytes)
    await noteRefusal(standby, null)
    const dropsVolume = last?.disks.some(({ volumeId }) => !disks.some(disk => disk.volumeId === volumeId))
    await wakeIfDue(standby, { ...state, isApplyDue: state.isApplyDue || dropsVolume === true })
  }

  /** Ends a transfer when its standby is paused, or its site's grant changes. Returns the function that stops watching. */
  const watchConsent = (id: string, { siteId, accepts }: SiteCaller, transfer: AbortController) => {
    const check = async () => {
      refusePaused(await store.require(id))
      if (siteId !== null && !isSameValue(ports.sites.find(siteId)?.config.accepts.replicas, accepts?.replicas))
        throw new ApiError('illegal_state', 'The target has changed what it accepts from this site.')
    }
    const review = () => void check().catch(error => transfer.abort(error))
    return core.events.subscribe(
      undefined,
      event => void (event.type === 'resource' && (event.id === id || event.id === siteId) && review()),
      review,
    )
  }

  ports.sites.handleStream(TRANSFER, async (request, caller) => {
    const { id } = await requireOwn(request.id, caller)
    const capturedAt = timeBefore(request.ageMs)
    const [accepted, opened] = [Promise.withResolvers<void>(), Promise.withResolvers<Duplex>()]
    const accept = () => {
      accepted.resolve()
      return opened.promise
    }
    // The connection of an earlier transfer may have broken without notice.
    const current = new AbortController()
    transfers.get(id)?.abort(new ApiError('locked', 'A newer cycle has begun.'))
    transfers.set(id, current)
    const stopWatching = watchConsent(id, caller, current)
    const until = AbortSignal.any([workers.signal, current.signal])
    const run = (isFrozen: boolean) => (signal: AbortSignal) =>
      receive(request, { caller, capturedAt, isFrozen, signal }, accept)
    const done = inTurn(id, () =>
      core.tasks.isLocked(id) ? run(true)(until) : core.tasks.whileIdle([id], OPERATION, until, run(false)),
    ).finally(() => {
      stopWatching()
      if (transfers.get(id) === current) transfers.delete(id)
    })
    await Promise.race([accepted.promise, done])
    const use = async (stream: Duplex) => {
      opened.resolve(stream)
      // The engine has told the source, and closed the stream.
      await done.catch(error => until.aborted || explain(context, error))
    }
    return { response: {}, use }
  })

  ports.sites.handle(GET_POSITION, async ({ id, maxLagSeconds }, caller) => {
    const standby = await requireOwn(id, caller)
    if (standby.config.replication?.maxLagSeconds !== maxLagSeconds)
      await store.update(id, ({ config }) => ({
        config: withSourceLimit(config, maxLagSeconds),
      }))
    refusePaused(standby)
    const commit = await states.publish(standby)
    const { held, error } = await standbys.get(standby)
    const disks = held?.disks.map(disk => ({ ...disk, poolId: poolOf(context, standby, disk.id) })) ?? []
    requirePools(
      caller,
      disks.map(({ poolId }) => poolId),
    )
    const needsCopy = disks.some(({ volumeId, poolId }) => ports.storage.describeVolume(volumeId)?.poolId !== poolId)
    // Another pool is the way out of one that is full or lost.
    if (error !== null && !needsCopy) {
      upkeep.wake(id)
      throw new ApiError('unavailable', `The target cannot apply the changes. ${error}`)
    }
    return { position: commit?.checkpoint ?? null, needsCopy }
  })

  ports.sites.handle(CONFIRM, async ({ id, position, ageMs }, caller) => {
    const standby = await requireOwn(id, caller)
    refusePaused(standby)
    await states.confirm(standby, position, timeBefore(ageMs))
    heardAt.set(id, Date.now())
    if (core.tasks.operationOn(id) === undefined) await states.expire(standby, Date.now())
    await wakeIfDue(standby, await engine.state(id))
    return {}
  })

  return {
    /** Admits cycles for a paused replica until it is disposed of. */
    expect(id: string): Disposable {
      awaited.add(id)
      return { [Symbol.dispose]: () => void awaited.delete(id) }
    },
    review: upkeep.wake,
    async reconfigure({ id }: StoredStandby, requestor: string): Promise<void> {
      const isLocked = core.tasks.isLocked(id)
      const started = relocate(context, id, requestor, workers.signal)
        .catch(err => core.log.warn({ err, standby: id }, 'a replica was not moved'))
        .then(() => upkeep.wake(id))
      // Otherwise the task exists when the request ends.
      if (!isLocked) await started
    },
    async start() {
      for (const id of await engine.list()) upkeep.wake(id)
    },
    async close() {
      await workers.close()
      for (const timer of batchTimers.values()) clearTimeout(timer)
    },
  }
}
