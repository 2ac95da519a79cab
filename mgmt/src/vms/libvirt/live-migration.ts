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
import { isNotRunning } from '../../system/libvirt/virsh-error.ts'
import {
  abortMigration,
  allowPause,
  isTransient,
  limitMigration,
  migrate,
  migrationJob,
  resumeAfterMigration,
  setLiveMetadata,
} from '../../system/libvirt/virsh-migrate.ts'
import { isPausedByMigration, numberOf } from '../../system/libvirt/virsh-output.ts'
import { offerRelay } from '../../system/network/relay.ts'
import { writeSeedOf } from '../cloud-init/seed.libvirt.ts'
import { connectConsole } from '../console/socket.ts'
import { clipboardAliasOf } from '../domain-xml/options.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { withChains, withFiles, withMedia } from '../domain-xml/patch.ts'
import { alias, files, uniqueName } from '../domain-xml/spec.ts'
import { startTimeMetadata } from '../domain-xml/start-time.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import { FIRST_PAUSE, longerPause } from '../migration/pause.rules.ts'
import type { CopyState, Destination, RunningMoves, SendTask } from '../vm.driver.ts'
import { copiedChain } from './disk-caches.ts'
import { asApiError } from './messages.ts'
import { LIBVIRTD, serveSockets, socketsOf } from './migration-sockets.ts'
import { writeSetupCd } from './windows-setup.ts'

const POLL_MS = 1_000
/** For libvirtd to end an interrupted migration. */
const ENDING = { everyMs: 100, maxEveryMs: POLL_MS, forMs: 90_000 }

/** By virDomainState. In all others, QEMU exists and the guest does not run. */
const STATES: Readonly<Record<number, CopyState>> = { 1: 'running', 5: 'off' }

const explained = <T>(work: Promise<T>): Promise<T> => work.catch(error => Promise.reject(asApiError(error)))

/** The part of the driver that does live migration. */
export function runningMoves(virsh: Virsh): RunningMoves {
  /**
   * Reports the progress, has QEMU apply `limit` and a growing pause, and aborts a cancelled migration, which may not
   * have begun when it is cancelled.
   */
  const follow = async (
    id: string,
    { signal, progress, log }: SendTask,
    limit: () => number,
    isOver: () => boolean,
  ) => {
    let wasLimited = false
    let pause = FIRST_PAUSE
    for (await delay(POLL_MS); !isOver(); await delay(POLL_MS)) {
      try {
        const job = await migrationJob(virsh, id)
        if (job === undefined) continue
        if (job.totalBytes > 0) progress(job.totalBytes - job.remainingBytes, job.totalBytes, 'bytes')
        wasLimited ||= limit() > 0
        if (signal.aborted) await abortMigration(virsh, id)
        else if (wasLimited) await limitMigration(virsh, id, limit())
        const longer = longerPause(pause, job.pass)
        if (longer === undefined || signal.aborted) continue
        await allowPause(virsh, id, longer.ms)
        pause = longer
        log(`The guest changes its memory faster than it is sent. It may now be paused for up to ${longer.ms} ms`)
      } catch {
        // The VM may have just finished migrating.
      }
    }
  }

  const transfer = async (id: string, to: Destination, task: SendTask, options: Parameters<typeof migrate>[3]) => {
    await using sockets = await serveSockets(id, to, task.log)
    let isOver = false
    const limit = () => (sockets.isRelayed() ? to.bandwidth.bytesPerSecond() : 0)
    void follow(id, task, limit, () => isOver)
    try {
      await migrate(virsh, id, sockets.paths, options)
    } catch (cause) {
      if (!sockets.isBroken()) throw cause
      throw new ApiError('unavailable', 'The connection between the hosts was interrupted.', { cause })
    } finally {
      isOver = true
    }
  }

  const stateOf = async (id: string): Promise<CopyState> => {
    const found = await virsh.unlessGone(id, () => virsh.states(id))
    if (found === undefined) return 'absent'
    const [stats] = found
    // It was removed just after the lookup.
    if (stats === undefined) return 'switching'
    if (isPausedByMigration(stats)) return 'switching'
    return STATES[numberOf(stats, 'state.state') ?? 0] ?? 'paused'
  }

  /** The definition for the target host; undefined when it needs no changes. */
  const differencesOf = async (xml: string, { copies, media }: Pick<Destination, 'copies' | 'media'>) => {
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
    if (moved.length === 0 && !hasOtherMedia) return undefined
    const files = moved.map(({ disk }) => disk)
    const chains = await Promise.all(moved.map(({ original, disk, layers }) => copiedChain(original, disk, layers)))
    return {
      targets: moved.map(({ target }) => target),
      isShallow: [...copies.values()].every(({ topOf }) => topOf !== undefined),
      change: (definition: string, isLive: boolean) => {
        const changed = withChains(withFiles(definition, files), isLive ? chains : [])
        return media === undefined ? changed : withMedia(changed, media)
      },
    }
  }

  return {
    async sendVm(id, to, task) {
      try {
        const xml = (await virsh.findXml(id, 'live')) ?? '<domain/>'
        const differences = await differencesOf(xml, to)
        const domain = parseDomain(xml)
        const since = domain.startedAt === undefined ? await startedAt(domain.name) : null
        if (since !== null) await setLiveMetadata(virsh, id, startTimeMetadata(since))
        const clipboard = clipboardAliasOf(xml)
        if (clipboard !== undefined) await disconnectClipboard(virsh, id, clipboard)
        if (domain.hardware.disks.length > to.copies.size) await storeBitmaps(virsh, id)
        task.signal.throwIfAborted()
        await transfer(id, to, task, {
          differences,
          name: to.name === domain.name ? undefined : to.name,
          targetResumes: to.targetResumes,
        })
      } catch (error) {
        task.signal.throwIfAborted()
        throw asApiError(error)
      }
    },

    async endSending(id) {
      const settled = async () => {
        const state = await stateOf(id)
        if (state === 'absent') return state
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
      return isPassing ? 'switching' : state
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
      await writeSeedOf(spec)
      await writeSetupCd(spec)
      await makeForQemu(files.moveSockets(spec.id))
      const isTaken = (await virsh.list()).some(({ id, name }) => name === spec.name && id !== spec.id)
      return isTaken ? uniqueName(spec) : spec.name
    },

    openChannel: (id, channel, signal) =>
      connectConsole(channel === 'control' ? LIBVIRTD : socketsOf(id)[channel], signal),
    relayChannel: (id, channel, stream) => offerRelay(stream, socketsOf(id)[channel]),
    isExpecting: async id => (await modifiedAt(files.moveSockets(id))) !== undefined,

    async endExpecting(id) {
      await removeTree(files.moveSockets(id))
    },
  }
}
