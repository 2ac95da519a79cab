import type { Duplex } from 'node:stream'
import { ApiError } from '../../../core/api/errors.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import type { RunContext } from '../../../core/workers/workers.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import { type Contents, parseContents, volumeIn } from '../../../vms/backup/contents.rules.ts'
import { diskName } from '../../../vms/backup/disk-name.rules.ts'
import { LIMITS } from '../../../vms/hardware/limits.rules.ts'
import { withSourceLimit } from '../../standby/abandonment.rules.ts'
import { type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import { isHandedOver } from '../../standby/update.ts'
import { CONFIRM, GET_POSITION, TRANSFER, type TransferRequest } from '../protocol.rules.ts'
import { explain, type ReplicationContext } from '../replication.context.ts'
import { confined, requireGrant, requirePools } from './admission.rules.ts'
import type { ReplicaStates } from './replica-state.ts'
import { poolOf, volumeProvider } from './volumes.ts'

const OPERATION = 'its disks are being updated'
const RETRY_MS = 10_000
/** Beside the size of the disks, for the headers and settings in queued logs. */
const QUEUE_MARGIN_BYTES = 256 * 1024 ** 2
/** They go into the store. With UEFI variables and a TPM, they usually have a small part of this. */
const MAX_SETTINGS_BYTES = 384 * 1024
const MAX_NETWORK_NAME = 100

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

  /** Also ends what a crash has left of a failover or a deletion. */
  const maintain = async (id: string, signal: AbortSignal) => {
    const standby = await store.get(id)
    if (standby !== undefined && (await isHandedOver(context, standby))) await standbys.forget(standby)
    if (standby === undefined || !(await store.has(id))) return await engine.remove(id)
    const before = await standbys.get(standby)
    try {
      if ((await engine.state(id)).isSealed) await engine.setSealed(id, false)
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

  const receive = async (
    { id, position, contents: sent }: TransferRequest,
    how: { caller: SiteCaller; capturedAt: string; isFrozen: boolean; signal: AbortSignal },
    accept: () => Promise<Duplex>,
  ) => {
    const { caller, capturedAt, isFrozen, signal } = how
    const standby = await requireOwn(id, caller)
    refusePaused(standby)
    if ((await engine.state(id)).isSealed) throw new ApiError('illegal_state', 'The standby VM is failing over.')
    await states.publish(standby)
    const { held, formerVm } = await standbys.get(standby)
    const read = readSent(sent ?? held?.contents, standby)
    const contents = caller.siteId === null ? read : confined(read, standby.hostId, formerVm)
    const volumes = await provideVolumes(standby, { ...how, contents })
    const disks = volumes.map(({ id, volumeId, sizeBytes }) => ({ name: diskName(id), volumeId, sizeBytes }))
    const maxQueuedBytes = disks.reduce((sum, { sizeBytes }) => sum + sizeBytes, QUEUE_MARGIN_BYTES)
    const note = sent && JSON.stringify(contents)
    const request = { replicaId: id, checkpoint: position, capturedAt, disks, note, isFrozen, maxQueuedBytes }
    const { changedBytes, state } = await engine.receive(await accept(), request, signal).catch(error => {
      // The queued logs may be what takes the space.
      upkeep.wake(id)
      throw error
    })
    await states.publish(standby, changedBytes)
    if (state.isApplyDue || (await standbys.get(standby)).spareVolumeIds.length > 0) upkeep.wake(id)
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
        config: withSourceLimit(config, maxLagSeconds, core.level.current() >= 4),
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
    if ((await engine.state(id)).isApplyDue) upkeep.wake(id)
    return {}
  })

  return {
    /** Admits cycles for a paused replica until it is disposed of. */
    expect(id: string): Disposable {
      awaited.add(id)
      return { [Symbol.dispose]: () => void awaited.delete(id) }
    },
    review: upkeep.wake,
    async start() {
      for (const id of await engine.list()) upkeep.wake(id)
    },
    close: workers.close,
  }
}
