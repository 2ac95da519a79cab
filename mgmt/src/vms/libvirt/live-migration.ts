import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { paced } from '../../core/lib/pace.ts'
import { removeTree } from '../../system/files/files.ts'
import { startedAt } from '../../system/libvirt/libvirt-files.ts'
import { listenOn, makeForQemu } from '../../system/libvirt/unix-sockets.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { disconnectClipboard, reconnectClipboard } from '../../system/libvirt/virsh-clipboard.ts'
import { abortMigration, migrate, migrationJob, setLiveMetadata } from '../../system/libvirt/virsh-migrate.ts'
import { writeSeedOf } from '../cloud-init/seed.libvirt.ts'
import { connectConsole } from '../console/socket.ts'
import { clipboardAliasOf } from '../domain-xml/options.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { withFiles, withMedia } from '../domain-xml/patch.ts'
import { alias, files, uniqueName } from '../domain-xml/spec.ts'
import { startTimeMetadata } from '../domain-xml/start-time.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import type { MoveChannel, RunningMoves } from '../vm.driver.ts'
import { asApiError } from './messages.ts'
import { writeSetupCd } from './windows-setup.ts'

const POLL_MS = 1_000
/** An interrupted migration ends when libvirtd notices that the other host is gone. */
const END_POLLS = 90

const LIBVIRTD = '/run/libvirt/libvirt-sock'
/** The same paths on both hosts: this service listens on them on the source, QEMU on the target. */
const memorySocket = (id: string) => `${files.moveSockets(id)}/qemu`
const controlSocket = (id: string) => `${files.moveSockets(id)}/control`
const disksSocket = (id: string) => `${files.moveSockets(id)}/disks`

/** The part of the driver that does live migration. */
export function runningMoves(virsh: Virsh): RunningMoves {
  /** Reports the progress, and aborts a cancelled migration, which may not have begun when it is cancelled. */
  const follow = async (
    id: string,
    { signal, progress }: Parameters<RunningMoves['sendVm']>[2],
    isOver: () => boolean,
  ) => {
    while (!isOver()) {
      try {
        if (signal.aborted) await abortMigration(virsh, id)
        const job = await migrationJob(virsh, id)
        if (job !== undefined && job.totalBytes > 0) progress(job.totalBytes - job.remainingBytes, job.totalBytes)
      } catch {
        // The VM may have just finished migrating.
      }
      await delay(POLL_MS)
    }
  }

  /** The definition for the target host; undefined when it needs no changes. */
  const differencesOf = (
    xml: string,
    { copies, media }: Pick<Parameters<RunningMoves['sendVm']>[1], 'copies' | 'media'>,
  ) => {
    const { disks, cdromPath, driversPath } = parseDomain(xml).hardware
    const names = targetsOf(xml)
    const moved = [...copies].map(([diskId, { topOf, ...file }]) => {
      const [disk, target] = [disks.find(each => each.id === diskId), names.get(alias.disk(diskId))]
      if (disk !== undefined && topOf !== undefined && disk.path !== topOf)
        throw new ApiError(
          'illegal_state',
          'The VM writes to another file than its volume. Shut it down to migrate it.',
        )
      if (disk !== undefined && target !== undefined) return { disk: { ...disk, ...file }, target }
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
    return {
      targets: moved.map(({ target }) => target),
      isShallow: [...copies.values()].every(({ topOf }) => topOf !== undefined),
      change: (definition: string) => {
        const changed = withFiles(definition, files)
        return media === undefined ? changed : withMedia(changed, media)
      },
    }
  }

  return {
    async sendVm(id, { connect, pace, copies, media, name }, task) {
      const lead = (path: string, channel: MoveChannel) =>
        listenOn(path, socket => {
          connect(channel).then(
            other => joinStreams(socket, other, channel === 'control' ? undefined : paced(pace)),
            () => socket.destroy(),
          )
        })
      await removeTree(files.moveSockets(id))
      const sockets = { control: controlSocket(id), memory: memorySocket(id), disks: disksSocket(id) }
      const servers = [await lead(sockets.control, 'control'), await lead(sockets.memory, 'memory')]
      if (copies.size > 0) servers.push(await lead(sockets.disks, 'disks'))
      let isOver = false
      try {
        const xml = (await virsh.findXml(id, 'live')) ?? '<domain/>'
        const differences = differencesOf(xml, { copies, media })
        const domain = parseDomain(xml)
        const since = domain.startedAt === undefined ? await startedAt(domain.name) : null
        if (since !== null) await setLiveMetadata(virsh, id, startTimeMetadata(since))
        const clipboard = clipboardAliasOf(xml)
        if (clipboard !== undefined) await disconnectClipboard(virsh, id, clipboard)
        void follow(id, task, () => isOver)
        await migrate(virsh, id, sockets, { differences, name: name === domain.name ? undefined : name })
      } catch (error) {
        task.signal.throwIfAborted()
        throw asApiError(error)
      } finally {
        isOver = true
        for (const server of servers) server.close()
        await removeTree(files.moveSockets(id))
      }
    },

    async endSending(id) {
      try {
        for (let poll = 0; poll < END_POLLS; poll++) {
          const isHere = async () => (await virsh.findXml(id, 'inactive')) !== undefined
          if (!(await isHere())) return false
          // The migration may have completed after all.
          if ((await migrationJob(virsh, id)) === undefined) return await isHere()
          await abortMigration(virsh, id)
          await delay(POLL_MS)
        }
      } catch (error) {
        throw asApiError(error)
      }
      throw new ApiError(
        'unavailable',
        'An interrupted migration of this VM is still being cleaned up. Try again in a moment.',
      )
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

    async openChannel(id, channel, signal) {
      const paths = { control: LIBVIRTD, memory: memorySocket(id), disks: disksSocket(id) }
      return await connectConsole(paths[channel], signal)
    },

    async endExpecting(id) {
      await removeTree(files.moveSockets(id))
    },
  }
}
