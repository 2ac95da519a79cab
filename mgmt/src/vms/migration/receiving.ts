import type { Duplex } from 'node:stream'
import { z } from 'zod'
import type { PeerStream } from '../../cluster/cluster.port.ts'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix, recordKey } from '../../core/store/keys.ts'
import { imagesOf } from '../devices/vm.media.ts'
import { remainingDisks } from '../lifecycle/vm.spec.ts'
import { isOff } from '../power/vm.power.ts'
import type { VmContext } from '../vm.context.ts'
import type { MoveChannel } from '../vm.driver.ts'
import { arrivalStore, Owned } from './arrival.store.ts'
import { type MovedMedia, type MoveRequest, partsOf, reply, replyError } from './link.ts'

/** A VM that another host sends while it runs: recorded before this host has anything of it. */
const Coming = z.strictObject({
  /** The receiving host. */
  hostId: Id,
  /** The sending host. */
  from: Id,
})
const COMING = `${kindPrefix('settings')}receiving-vm-`

/** Receives running VMs. Their copies are paused until the sending host has nothing of them any more. */
export interface Receiving {
  /** Serves a connection of another host. */
  serve(stream: Duplex, from: PeerStream): void
  /** Deletes the copy of a VM that stayed where it was, unless that is undecided. */
  review(vmId: string): void
  /** The VM belongs to this host now. */
  arrived(vmId: string): Promise<void>
  /** Continues after a restart of the service. */
  start(): Promise<void>
}

interface Session {
  readonly from: string
  readonly streams: Set<Duplex>
  readonly ending: AbortController
}

const isRequest = (what: string): what is MoveRequest => ['images', 'receive', 'resume', 'drop'].includes(what)
const isChannel = (what: string): what is MoveChannel => ['control', 'memory', 'disks'].includes(what)

const illegal = (message: string) => new ApiError('illegal_state', message)

export function createReceiving(context: VmContext): Receiving {
  const { core, driver, records, tools } = context
  const { hostStore } = core
  /** Moves under way, by VM. */
  const sessions = new Map<string, Session>()

  const comingFrom = async (vmId: string): Promise<string | undefined> => {
    const entry = await hostStore.get(`${COMING}${vmId}`)
    const coming = entry && parseStored(Coming, entry.value)
    return coming && core.owns(coming) ? coming.from : undefined
  }
  const isOurs = async (vmId: string) => {
    const owner = Owned.safeParse((await core.store.get(recordKey('vms', vmId)))?.value).data
    return owner !== undefined && core.owns(owner)
  }
  const forget = async (vmId: string) => {
    await driver.endExpecting(vmId)
    await hostStore.commit([{ op: 'delete', key: `${COMING}${vmId}` }])
  }

  const drop = async (vmId: string): Promise<undefined> => {
    if ((await comingFrom(vmId)) === undefined) return
    if (await isOurs(vmId)) throw illegal('This VM has moved to this host.')
    if (!isOff(await driver.get(vmId))) await driver.act(vmId, 'stop')
    await driver.undefine(vmId)
    tools.invalidateDefinition(vmId)
    await forget(vmId)
  }

  /** Requests for a VM are carried out one after another. */
  const turns = new Map<string, Promise<unknown>>()
  const inTurn = <T>(vmId: string, work: () => Promise<T>): Promise<T> => {
    const turn = (turns.get(vmId) ?? Promise.resolve()).then(work, work)
    const settled: Promise<void> = turn
      .catch(() => {})
      .then(() => {
        if (turns.get(vmId) === settled) turns.delete(vmId)
      })
    turns.set(vmId, settled)
    return turn
  }

  const review = (vmId: string): void => {
    inTurn(vmId, async () => {
      if (sessions.has(vmId) || (await comingFrom(vmId)) === undefined) return
      const { arrival } = (await arrivalStore(core.store).get(vmId)) ?? {}
      if (arrival?.sentTo === core.hostId) return
      if (await isOurs(vmId)) await forget(vmId)
      else await drop(vmId)
    }).catch(error => core.log.warn({ err: error, vm: vmId }, 'the copy of a VM that did not move here is still there'))
  }

  const receive = async (vmId: string, from: string, stream: Duplex) => {
    const record = records.find(vmId)
    if (record?.hostId !== from) throw illegal('This VM belongs to another host.')
    const maintenance = context.whyNoVms(core.hostId)
    if (maintenance !== undefined) throw illegal(`Not possible: ${maintenance}`)
    if (sessions.has(vmId) || core.tasks.holder(vmId) !== undefined)
      throw new ApiError('locked', 'An earlier move of this VM has not ended yet. Try again in a moment.')
    await drop(vmId)
    if ((await driver.get(vmId)) !== undefined) throw illegal('The other host already has a VM with this id.')
    const session = { from, streams: new Set([stream]), ending: new AbortController() }
    sessions.set(vmId, session)
    stream.once('close', () => {
      sessions.delete(vmId)
      session.ending.abort()
      for (const each of session.streams) each.destroy()
      review(vmId)
    })
    const coming = { hostId: core.hostId, from }
    await hostStore.commit([{ op: 'put', key: `${COMING}${vmId}`, value: Coming.parse(coming) }])
    const volumeIds = remainingDisks(record.config).map(disk => disk.volumeId)
    for (const volumeId of volumeIds) await tools.storage.layers.connect(volumeId)
    const spec = await tools.specOf(record)
    const name = await driver.expectVm(spec)
    if (stream.destroyed) throw illegal('The other host has given up.')
    // The copies of its disks must not take the space that the VMs of this host need.
    tools.storage.watchRoom(volumeIds, session.ending.signal).catch(error => {
      if (stream.destroyed) return
      replyError(stream, error)
      for (const each of session.streams) if (each !== stream) each.destroy()
    })
    return { cdromPath: spec.cdromPath, driversPath: spec.driversPath ?? null, name }
  }

  type Request = (vmId: string, from: string, stream: Duplex) => Promise<MovedMedia | undefined>
  const requests: Record<MoveRequest, Request> = {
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
      if (isOff(vm)) throw illegal('The VM is not on the other host.')
      if (vm?.power !== 'paused') return
      await context.awaitNetworks(vmId)
      await driver.act(vmId, 'resume')
    },
    drop,
  }

  const serveRequest = async (what: MoveRequest, vmId: string, from: string, stream: Duplex) => {
    // What `settle` has completed needs nothing of its previous host.
    const isFirst = what === 'receive' || what === 'images'
    if (!isFirst && (await comingFrom(vmId)) !== from) return
    return await requests[what](vmId, from, stream)
  }

  return {
    review,
    serve(stream, { hostId, path }) {
      const { vmId, what } = partsOf(path)
      if (isRequest(what)) {
        inTurn(vmId, () => serveRequest(what, vmId, hostId, stream)).then(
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
      // Whoever reaches the hypervisor controls this host: only the sender does, while this host expects the VM.
      if (session?.from !== hostId || !isChannel(what)) return void stream.destroy()
      session.streams.add(stream)
      stream.once('close', () => session.streams.delete(stream))
      driver.openChannel(vmId, what, session.ending.signal).then(
        channel => joinStreams(stream, channel),
        () => stream.destroy(),
      )
    },
    arrived: vmId =>
      inTurn(vmId, async () => {
        if ((await comingFrom(vmId)) !== undefined) await forget(vmId)
      }),
    async start() {
      for (const { key } of (await hostStore.list(COMING)).entries) review(key.slice(COMING.length))
    },
  }
}
