import type { Duplex } from 'node:stream'
import type { PeerStream } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { imagesOf } from '../context/vm.media.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { isOff } from '../power/vm.power.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { isChannel, isRequest, type PeerRequest, parsePath, type TargetMedia } from './compatibility.ts'
import { receiveConnections } from './connections.ts'
import { trackReceived } from './disks/tracking.ts'
import { reply, replyError } from './link.ts'
import { incomingStore, migrationStore, ownerOf } from './migration.store.ts'

type Context = VmBasics & Pick<VmContext, 'whyNoVms' | 'awaitNetworks' | 'security'>

/** Receives live migrations. The copy of a VM stays paused until the source host has nothing of it any more. */
export interface LiveTarget {
  /** Serves a connection of a source host. */
  serve(stream: Duplex, from: PeerStream): void
  /** Discards the copy of a VM that stayed on its source host, unless that is undecided. */
  review(vmId: string): void
  /** Resumes the copy, unless the source host has just had that done: libvirt refuses a second time. */
  resume(vmId: string): Promise<void>
  /** The migration is over, and this host owns the VM. */
  adopted(vmId: string): Promise<void>
  /** Continues after a restart of the service. */
  start(): Promise<void>
}

interface Session {
  readonly from: string
  readonly streams: Set<Duplex>
  readonly ending: AbortController
  readonly connections: ReturnType<typeof receiveConnections>
}

const illegal = (message: string) => new ApiError('illegal_state', message)

export function createLiveTarget(context: Context): LiveTarget {
  const { core, driver, records, tools } = context
  const incoming = incomingStore(core)
  /** Migrations in progress, by VM. */
  const sessions = new Map<string, Session>()

  const isOurs = async (vmId: string) => {
    const owner = await ownerOf(core.store, 'vms', vmId)
    return owner !== undefined && core.owns(owner)
  }
  const forget = async (vmId: string) => {
    await driver.endExpecting(vmId)
    await incoming.delete(vmId)
  }
  /** Rejects when a pool that receives one of these volumes is offline, or has only the reserve for its VMs left. */
  const watchSpace = async (volumeIds: readonly string[], signal: AbortSignal) => {
    const { moves } = tools.storage
    const statuses = await Promise.all(volumeIds.map(id => moves.status(id)))
    const poolIds = new Set(statuses.flatMap(status => (status.phase === 'sending' ? [status.otherPool.id] : [])))
    await Promise.all([...poolIds].map(poolId => moves.watchSpace(poolId, signal)))
  }

  const drop = async (vmId: string): Promise<undefined> => {
    if ((await incoming.sourceOf(vmId)) === undefined) return
    if (await isOurs(vmId)) throw illegal('This VM has already been migrated to the target host.')
    if (!isOff(await driver.get(vmId))) await driver.act(vmId, 'stop')
    await driver.undefine(vmId)
    tools.invalidateDefinition(vmId)
    await forget(vmId)
  }

  /** Requests for a VM are carried out one after another. */
  const inTurn = inTurnsByKey()

  const isAbandoned = async (vmId: string) => {
    if (sessions.has(vmId) || (await incoming.sourceOf(vmId)) === undefined) return false
    const migration = await migrationStore(core).get(vmId)
    if (migration?.phase === 'sending') return migration.targetId !== core.hostId
    return migration?.phase !== 'resuming' || migration.hostId !== core.hostId
  }
  const discardIfAbandoned = async (vmId: string) => {
    if (!(await inTurn(vmId, () => isAbandoned(vmId)))) return
    // This host's copy of the store may lack the whole migration, and the guest may run here and nowhere else.
    await migrationStore(core).catchUp(vmId)
    await inTurn(vmId, async () => {
      if (await isAbandoned(vmId)) await ((await isOurs(vmId)) ? forget(vmId) : drop(vmId))
    })
  }
  const title = 'Discarding the copies of failed migrations'
  const review = core.workers.addKeyed('migration-copies', { title, mayHang: true, run: discardIfAbandoned }).wake

  const receive = async (vmId: string, from: string, stream: Duplex) => {
    const record = records.find(vmId)
    if (record?.hostId !== from) throw illegal('This VM belongs to another host.')
    const maintenance = context.whyNoVms(core.hostId)
    if (maintenance !== undefined) throw illegal(`Not possible: ${maintenance}`)
    core.tasks.assertFree({ kind: 'vms', id: vmId, name: record.name })
    if (sessions.has(vmId))
      throw new ApiError('locked', 'An earlier migration of this VM has not finished yet. Try again in a moment.')
    await drop(vmId)
    if ((await driver.get(vmId)) !== undefined) throw illegal('The target host already has a VM with this id.')
    const connections = receiveConnections(record, stream)
    const session = { from, streams: new Set([stream]), ending: new AbortController(), connections }
    sessions.set(vmId, session)
    stream.once('close', () => {
      sessions.delete(vmId)
      session.ending.abort()
      for (const each of session.streams) each.destroy()
      review(vmId)
    })
    await incoming.put(vmId, from)
    const volumeIds = remainingDisks(record.config).map(disk => disk.volumeId)
    for (const volumeId of volumeIds) await tools.storage.layers.connect(volumeId, session.ending.signal)
    const spec = await tools.specOf(record)
    const name = await driver.expectVm(spec)
    if (stream.destroyed) throw illegal('The source host has cancelled the migration.')
    watchSpace(volumeIds, session.ending.signal).catch(error => {
      if (stream.destroyed) return
      replyError(stream, error)
      for (const each of session.streams) if (each !== stream) each.destroy()
    })
    return { cdromPath: spec.cdromPath, driversPath: spec.driversPath ?? null, name }
  }

  /** On the request of the source host, or when this host sees the handover: either can come first. */
  const resumeGuest = async (vmId: string) => {
    const connections = sessions.get(vmId)?.connections
    await context.awaitNetworks(vmId)
    await context.security.adopt(connections?.() ?? [])
    await driver.act(vmId, 'resume')
  }

  type Request = (vmId: string, from: string, stream: Duplex) => Promise<TargetMedia | undefined>
  const requests: Record<PeerRequest, Request> = {
    receive,
    async images(vmId, from, stream) {
      const record = records.find(vmId)
      if (record?.hostId !== from) throw illegal('This VM belongs to another host.')
      const ending = new AbortController()
      stream.once('close', () => ending.abort())
      const task = { signal: ending.signal, log: () => {}, progress: () => {} }
      for (const id of imagesOf(record.config)) await tools.storage.bringImage(id, task)
    },
    async resume(vmId) {
      const vm = await driver.get(vmId)
      if (isOff(vm)) throw illegal('The VM is not on the target host.')
      if (vm?.power === 'paused') await resumeGuest(vmId)
    },
    drop,
    track: (...what) => trackReceived(context, ...what),
    async cleanup() {
      if (context.observer.known) await tools.storage.collectGarbage()
    },
    async unlocked(vmId) {
      const holder = core.tasks.holder(vmId)
      if (holder?.kind === 'vm.arrive') await core.tasks.wait(holder.id)
    },
  }

  const serveRequest = async (what: PeerRequest, vmId: string, from: string, stream: Duplex) => {
    const run = () => requests[what](vmId, from, stream)
    // The task that it waits for needs a turn itself.
    if (what === 'unlocked') return await run()
    const isForCopy = what === 'resume' || what === 'drop'
    // A VM that this host has adopted needs nothing more of its source host.
    return await inTurn(vmId, async () => (isForCopy && (await incoming.sourceOf(vmId)) !== from ? undefined : run()))
  }

  return {
    review,
    serve(stream, { hostId, path }) {
      const { vmId, what } = parsePath(path)
      if (isRequest(what)) {
        serveRequest(what, vmId, hostId, stream).then(
          media => {
            reply(stream, media)
            if (what !== 'receive') stream.end()
          },
          error => {
            if (!(error instanceof ApiError)) core.log.error({ err: error, vm: vmId }, 'a VM cannot be received')
            replyError(stream, error)
            stream.end()
          },
        )
        return
      }
      const session = sessions.get(vmId)
      // Whoever reaches the hypervisor controls this host: only the source host does, while this host expects the VM.
      if (session?.from !== hostId || !isChannel(what)) return void stream.destroy()
      session.streams.add(stream)
      stream.once('close', () => session.streams.delete(stream))
      driver.openChannel(vmId, what, session.ending.signal).then(
        channel => joinStreams(stream, channel),
        () => stream.destroy(),
      )
    },
    resume: vmId =>
      inTurn(vmId, async () => {
        if ((await driver.get(vmId))?.power === 'paused') await resumeGuest(vmId)
      }),
    adopted: vmId =>
      inTurn(vmId, async () => {
        if ((await incoming.sourceOf(vmId)) !== undefined) await forget(vmId)
      }),
    async start() {
      for (const vmId of await incoming.vmIds()) review(vmId)
    },
  }
}
