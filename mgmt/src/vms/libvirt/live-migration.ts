import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { modifiedAt, removeTree } from '../../system/files/files.ts'
import { keepingOwners } from '../../system/libvirt/disk-owners.ts'
import { startedAt } from '../../system/libvirt/libvirt-files.ts'
import { storeBitmaps } from '../../system/libvirt/store-bitmaps.ts'
import { makeForQemu } from '../../system/libvirt/unix-sockets.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { disconnectClipboard, reconnectClipboard } from '../../system/libvirt/virsh-clipboard.ts'
import { isNotRunning, VirshError } from '../../system/libvirt/virsh-error.ts'
import {
  abortMigration,
  allowPause,
  isReceiving,
  isTransient,
  limitMigration,
  type MigrationOptions,
  migratableXml,
  migrate,
  migrationJob,
  resumeAfterMigration,
  setLiveMetadata,
  startPostCopy,
} from '../../system/libvirt/virsh-migrate.ts'
import { isInPostCopy, isPausedByMigration, numberOf } from '../../system/libvirt/virsh-output.ts'
import { offerRelay } from '../../system/network/relay.ts'
import { writeSeedOf } from '../cloud-init/seed.libvirt.ts'
import { connectConsole } from '../console/socket.ts'
import { hasHugePages, onHostNodes } from '../domain-xml/host-nodes.ts'
import { clipboardAliasOf } from '../domain-xml/options.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { withChains, withFiles, withMedia } from '../domain-xml/patch.ts'
import { alias, files, uniqueName } from '../domain-xml/spec.ts'
import { startTimeMetadata } from '../domain-xml/start-time.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import { FIRST_PAUSE, longerPause } from '../migration/pause.rules.ts'
import type { CopyState, Destination, MoveChannel, Route, RunningMoves, SendTask } from '../vm.driver.ts'
import { copiedChain } from './disk-caches.ts'
import { expectOnOwnNodes, releaseHugePages } from './host-nodes.ts'
import { asApiError } from './messages.ts'
import { type Channels, channelsTo, LIBVIRTD, serveSockets, socketsOf } from './migration-sockets.ts'
import { tunnelFiles } from './tunnel/protocol.ts'
import * as tunnel from './tunnel/tunnel.ts'
import { writeSetupCd } from './windows-setup.ts'

const POLL_MS = 1_000
/** For libvirtd to end an interrupted migration. */
const ENDING = { everyMs: 100, maxEveryMs: POLL_MS, forMs: 90_000 }

/** By virDomainState. In all others, QEMU exists and the guest does not run. */
const STATES: Readonly<Record<number, CopyState>> = { 1: 'running', 5: 'off' }

const TOO_FAST = 'The guest changes its memory faster than it is sent'

/** Where a channel leads on the target host. */
async function socketFor(id: string, channel: MoveChannel): Promise<string> {
  if (channel !== 'disks' && (await tunnel.hasTunnel(id))) return tunnelFiles(id).links[channel]
  return channel === 'control' ? LIBVIRTD : socketsOf(id)[channel]
}

const explained = <T>(work: Promise<T>): Promise<T> => work.catch(error => Promise.reject(asApiError(error)))

/** The part of the driver that does live migration. */
export function runningMoves(virsh: Virsh): RunningMoves {
  /**
   * Reports the progress, has QEMU apply the limit, and aborts a cancelled migration, which may not have begun when it is
   * cancelled. One that does not converge gets a growing pause, or switches to post-copy.
   */
  const follow = (id: string, to: Route & { postCopy?: boolean | undefined }, channels: Channels, task: SendTask) => {
    const { signal, progress, log } = task
    let [wasLimited, isOver, isPostCopy] = [false, false, false]
    let pause = FIRST_PAUSE
    const step = async () => {
      const job = await migrationJob(virsh, id)
      if (job === undefined || isOver) return
      if (job.totalBytes > 0) progress(job.totalBytes - job.remainingBytes, job.totalBytes, 'bytes')
      if (isPostCopy) return
      if (to.postCopy && (await tunnel.hasSwitched(id))) {
        await startPostCopy(virsh, id)
        isPostCopy = true
        return
      }
      const limit = channels.isRelayed() ? to.bandwidth.bytesPerSecond() : 0
      wasLimited ||= limit > 0
      if (signal.aborted) return await abortMigration(virsh, id)
      if (wasLimited) await limitMigration(virsh, id, limit)
      const longer = longerPause(pause, job.pass)
      if (longer === undefined || isOver) return
      if (to.postCopy) {
        await tunnel.noteSwitch(id)
        log(`${TOO_FAST}. Switching to post-copy: the migration can no longer be cancelled`)
        return await step()
      }
      await allowPause(virsh, id, longer.ms)
      pause = longer
      log(`${TOO_FAST}. It may now be paused for up to ${longer.ms} ms`)
    }
    let current: Promise<void> | undefined
    const poll = async () => {
      for (await delay(POLL_MS); !isOver; await delay(POLL_MS)) {
        // The VM may have just finished migrating.
        current = step().catch(() => {})
        await current
      }
    }
    void poll()
    return {
      async [Symbol.asyncDispose]() {
        isOver = true
        // Whoever continues must know whether it has switched.
        if (to.postCopy) await current
      },
    }
  }

  const transfer = async (id: string, to: Destination, task: SendTask, options: MigrationOptions) => {
    const channels = channelsTo(to, task.log)
    await using _ = follow(id, to, channels, task)
    if (to.postCopy) {
      await tunnel.openSourceTunnel(id, { ...options, postCopy: true })
      return await tunnel.linkTunnel(id, channels, to)
    }
    await using sockets = await serveSockets(id, channels)
    try {
      await migrate(virsh, id, sockets.paths, options)
    } catch (cause) {
      if (!channels.isClosed()) throw cause
      throw new ApiError('unavailable', 'The connection between the hosts was interrupted.', { cause })
    }
  }

  const stateOf = async (id: string): Promise<CopyState> => {
    const found = await virsh.unlessGone(id, () => virsh.states(id))
    if (found === undefined) return 'absent'
    const [stats] = found
    // It was removed just after the lookup.
    if (stats === undefined) return 'switching'
    if (isInPostCopy(stats)) return 'incomplete'
    if (isPausedByMigration(stats)) return 'switching'
    return STATES[numberOf(stats, 'state.state') ?? 0] ?? 'paused'
  }

  /** Checks the disks, and returns what reads the definitions for the target host; undefined when they need no changes. */
  const differencesOf = async (id: string, xml: string, { copies, media, numaNodes = [] }: Destination) => {
    const { disks, cdromPath, driversPath } = parseDomain(xml).hardware
    const names = targetsOf(xml)
    const moved = [...copies].map(([diskId, { topOf, layers, ...file }]) => {
      const [disk, target] = [disks.find(each => each.id === diskId), names.get(alias.disk(diskId))]
      if (disk !== undefined && topOf !== undefined && disk.path !== topOf)
        throw new ApiError(
          'illegal_state',
          'The VM writes to another file than its volume. Shut it down to migrate it.',
        )
      if (disk !== undefined && target !== undefined)
        return { disk: { ...disk, ...file }, target, original: disk, layers }
      throw new ApiError(
        'illegal_state',
        'One of its disks is not attached to the running VM. Shut it down to migrate it.',
      )
    })
    const hasOtherMedia =
      media !== undefined &&
      ((cdromPath !== null && cdromPath !== media.cdromPath) ||
        (driversPath !== null && driversPath !== media.driversPath))
    if (moved.length === 0 && !hasOtherMedia && !hasHugePages(xml)) return undefined
    const files = moved.map(({ disk }) => disk)
    const chains = await Promise.all(moved.map(({ original, disk, layers }) => copiedChain(original, disk, layers)))
    const changed = async (which: 'live' | 'inactive') => {
      const definition = withFiles(await migratableXml(virsh, id, which), files)
      const complete = withChains(definition, which === 'live' ? chains : [])
      return media === undefined ? complete : withMedia(complete, media)
    }
    return async () => ({
      targets: moved.map(({ target }) => target),
      isShallow: [...copies.values()].every(({ topOf }) => topOf !== undefined),
      liveXml: onHostNodes(await changed('live'), numaNodes).xml,
      inactiveXml: await changed('inactive'),
    })
  }

  return {
    postCopy: {
      openTunnel: tunnel.openTargetTunnel,
      tunnelState: tunnel.tunnelState,
      closeTunnel: tunnel.closeTunnel,
      hasBegun: tunnel.hasSwitched,
      async continueSending(id, route, task) {
        const channels = channelsTo(route, task.log)
        await using _ = follow(id, { ...route, postCopy: true }, channels, task)
        return await tunnel.linkTunnel(id, channels, route).then(
          () => true,
          error => error instanceof VirshError,
        )
      },
    },

    async sendVm(id, to, task) {
      try {
        await tunnel.closeTunnel(id)
        const xml = (await virsh.findXml(id, 'live')) ?? '<domain/>'
        const differences = await differencesOf(id, xml, to)
        const domain = parseDomain(xml)
        const since = domain.startedAt === undefined ? await startedAt(domain.name) : null
        if (since !== null) await setLiveMetadata(virsh, id, startTimeMetadata(since))
        const clipboard = clipboardAliasOf(xml)
        if (clipboard !== undefined) await disconnectClipboard(virsh, id, clipboard)
        if (domain.hardware.disks.length > to.copies.size) await storeBitmaps(virsh, id)
        task.signal.throwIfAborted()
        await transfer(id, to, task, {
          differences: await differences?.(),
          name: to.name === domain.name ? undefined : to.name,
          targetResumes: to.targetResumes,
        })
      } catch (error) {
        task.signal.throwIfAborted()
        throw asApiError(error)
      }
    },

    async endSending(id) {
      await tunnel.closeTunnel(id)
      const settled = async () => {
        const state = await stateOf(id)
        if (state === 'absent' || state === 'incomplete') return state
        // The migration may have completed after all.
        if ((await migrationJob(virsh, id)) === undefined) return await stateOf(id)
        await abortMigration(virsh, id)
        return undefined
      }
      const state = await explained(pollUntil(settled, ENDING))
      // A service that was killed has left them.
      await removeTree(files.moveSockets(id))
      if (state !== undefined) return state
      throw new ApiError(
        'unavailable',
        'An interrupted migration of this VM is still being cleaned up. Try again in a moment.',
      )
    },

    async copyState(id) {
      const state = await explained(stateOf(id))
      // libvirt is still starting an incoming copy, or already discarding it.
      const isPassing = (state === 'off' || state === 'paused') && (await explained(isTransient(virsh, id)))
      if (isPassing) return 'switching'
      // An I/O error replaces the reason that tells of post-copy.
      return state === 'paused' && (await explained(isReceiving(virsh, id))) ? 'incomplete' : state
    },

    resumeCopy: id => explained(resumeAfterMigration(virsh, id)),

    async stopCopy(id) {
      try {
        const xml = await virsh.findXml(id, 'live')
        if (xml === undefined) return
        const paths = parseDomain(xml).hardware.disks.map(disk => disk.path)
        await keepingOwners(paths, () => virsh.unlessGone(id, () => virsh.destroy(id)))
      } catch (error) {
        if (!isNotRunning(error)) throw asApiError(error)
      }
    },

    async reconnectClipboard(id) {
      const clipboard = clipboardAliasOf((await virsh.findXml(id, 'live')) ?? '<domain/>')
      return clipboard !== undefined && (await reconnectClipboard(virsh, id, clipboard))
    },

    async expectVm(spec) {
      await tunnel.closeTunnel(spec.id)
      await writeSeedOf(spec)
      await writeSetupCd(spec)
      await makeForQemu(files.moveSockets(spec.id))
      const isTaken = (await virsh.list()).some(({ id, name }) => name === spec.name && id !== spec.id)
      return { name: isTaken ? uniqueName(spec) : spec.name, numaNodes: await expectOnOwnNodes(spec) }
    },

    openChannel: async (id, channel, signal) => await connectConsole(await socketFor(id, channel), signal),
    relayChannel: async (id, channel, stream) => await offerRelay(stream, await socketFor(id, channel)),
    isExpecting: async id => (await modifiedAt(files.moveSockets(id))) !== undefined,

    async endExpecting(id) {
      await releaseHugePages(id)
      await tunnel.closeTunnel(id)
      await removeTree(files.moveSockets(id))
    },
  }
}
