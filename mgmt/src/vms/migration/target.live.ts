import type { Duplex } from 'node:stream'
import type { PeerStream } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { imagesOf } from '../context/vm.media.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { isOff } from '../power/vm.power.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { CopyState, MoveChannel } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import { isChannel, isRequest, type PeerRequest, type PeerResult, parsePath } from './compatibility.ts'
import { receiveConnections } from './connections.ts'
import { trackReceived } from './disks/tracking.ts'
import { reply, replyError } from './link.ts'
import { incomingStore, migrationStore, ownerOf } from './migration.store.ts'
import { outcomeOf } from './switchover.rules.ts'

/** For the hypervisor to complete or discard a copy. After that, the source host asks again. */
const SETTLING = { everyMs: 100, forMs: 10_000 }

type Context = VmBasics & Pick<VmContext, 'whyNoVms' | 'awaitNetworks' | 'security'>

/** Receives live migrations. The source host decides whether a copy runs at once, or on its request. */
export interface LiveTarget {
  /** Serves a connection of a source host. */
  serve(stream: Duplex, from: PeerStream): void
  /** Discards the copy of a VM that stayed on its source host, unless that is undecided. */
  review(vmId: string): void
  /** Resumes the copy, unless it is running already: libvirt refuses a second time. */
  resume(vmId: string): Promise<void>
  /** The migration is over, and this host owns the VM. */
  adopted(vmId: string): Promise<void>
  /** Continues after a restart of the service. */
  start(): Promise<void>
}

interface Session {
  readonly from: string
  readonly streams: Set<Duplex>
  readonly signal: AbortSignal
  /** Resolves when packets reach the copy, which has to exist by the first call. */
  networks(): Promise<void>
  end(): void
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
    await driver.stopCopy(vmId)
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

  const canRelay = driver.relayChannel !== undefined

  const beginSession = (vm: StoredVm, stream: Duplex): Session => {
    if (stream.destroyed) throw illegal('The source host has cancelled the migration.')
    const ending = new AbortController()
    let networks: Promise<void> | undefined
    const session: Session = {
      from: vm.hostId,
      streams: new Set([stream]),
      signal: ending.signal,
      networks() {
        networks ??= context.awaitNetworks(vm.id)
        return networks
      },
      end() {
        if (ending.signal.aborted) return
        sessions.delete(vm.id)
        ending.abort()
        for (const each of session.streams) each.destroy()
        review(vm.id)
      },
    }
    sessions.set(vm.id, session)
    stream.once('close', session.end)
    receiveConnections(vm, stream, async connections => {
      await session.networks()
      await context.security.adopt(connections)
    })
    return session
  }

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
    const session = beginSession(record, stream)
    await incoming.put(vmId, from)
    const volumeIds = remainingDisks(record.config).map(disk => disk.volumeId)
    for (const volumeId of volumeIds) await tools.storage.layers.connect(volumeId, session.signal)
    const spec = await tools.specOf(record)
    const { name, numaNodes } = await driver.expectVm(spec)
    if (stream.destroyed) throw illegal('The source host has cancelled the migration.')
    watchSpace(volumeIds, session.signal).catch(error => {
      if (stream.destroyed) return
      replyError(stream, error)
      for (const each of session.streams) if (each !== stream) each.destroy()
    })
    return { canRelay, numaNodes, media: { cdromPath: spec.cdromPath, driversPath: spec.driversPath ?? null, name } }
  }

  type Request = (vmId: string, from: string, stream: Duplex) => Promise<PeerResult | undefined>
  const requests: Record<PeerRequest, Request> = {
    receive,
    async tunnel(vmId, from) {
      if (sessions.get(vmId)?.from !== from) throw illegal('The source host has cancelled the migration.')
      await driver.postCopy?.openTunnel(vmId)
    },
    async rejoin(vmId, from, stream) {
      const record = records.find(vmId)
      const isExpected = record?.hostId === from && (await incoming.sourceOf(vmId)) === from
      if (!isExpected || (await driver.postCopy?.tunnelState(vmId)) !== 'open')
        throw illegal('The target host no longer receives this VM.')
      // A request that was given up must not end the session that has replaced it, nor count as a refusal.
      if (stream.destroyed) return
      sessions.get(vmId)?.end()
      beginSession(record, stream)
      return { canRelay }
    },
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
      if (vm?.power === 'paused') await driver.act(vmId, 'resume')
    },
    async drop(vmId) {
      // A delayed request may belong to an earlier attempt.
      if ((await driver.get(vmId))?.power === 'running') throw illegal('The VM is running on the target host.')
      await drop(vmId)
    },
    async outcome(vmId, from) {
      // The source host has missed a failover.
      if ((await ownerOf(core.store, 'vms', vmId))?.hostId !== from) return { outcome: 'arrived' }
      sessions.get(vmId)?.end()
      await driver.postCopy?.closeTunnel(vmId)
      const hasRebooted = (await incoming.sourceOf(vmId)) !== undefined && !(await driver.isExpecting(vmId))
      let state: CopyState | undefined
      const settled = async () => {
        state = await driver.copyState(vmId)
        return outcomeOf(state, { hasRebooted })
      }
      const outcome = await pollUntil(settled, SETTLING)
      // The rest of its memory can no longer arrive. The source host asks again.
      if (state === 'incomplete') await driver.stopCopy(vmId)
      return { outcome, isOff: state === 'off' }
    },
    track: (...what) => trackReceived(context, ...what),
    async cleanup() {
      if (context.observer.known) await tools.storage.collectGarbage()
    },
    async unlocked(vmId) {
      const holder = core.tasks.holder(vmId)
      if (holder?.kind === 'vm.arrive' || holder?.kind === 'vm.take-over') await core.tasks.wait(holder.id)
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

  const serveChannel = async (
    vmId: string,
    session: Session,
    stream: Duplex,
    channel: MoveChannel,
    isRelayed: boolean,
  ) => {
    // The guest must not arrive before its packets do.
    if (channel === 'memory') await session.networks()
    if (!isRelayed) joinStreams(stream, await driver.openChannel(vmId, channel, session.signal))
    else if (channel === 'control' || driver.relayChannel === undefined) stream.destroy()
    else await driver.relayChannel(vmId, channel, stream)
  }

  return {
    review,
    serve(stream, { hostId, path }) {
      const { vmId, what, isRelayed } = parsePath(path)
      if (isRequest(what)) {
        serveRequest(what, vmId, hostId, stream).then(
          result => {
            reply(stream, result)
            if (what !== 'receive' && what !== 'rejoin') stream.end()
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
      serveChannel(vmId, session, stream, what, isRelayed).catch(async error => {
        core.log.warn({ err: error, vm: vmId, channel: what }, 'a connection of a migration has failed')
        stream.destroy()
        if ((await driver.postCopy?.tunnelState(vmId).catch(() => {})) === 'broken') session.end()
      })
    },
    resume: vmId =>
      inTurn(vmId, async () => {
        if ((await driver.copyState(vmId)) === 'paused') await driver.act(vmId, 'resume')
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
