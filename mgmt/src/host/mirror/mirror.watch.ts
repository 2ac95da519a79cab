import type { Core } from '../../core/api/ports.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { MirrorArray } from './array.rules.ts'
import type { MirrorDriver } from './mirror.driver.ts'
import { lostOf, stateOf, visibleOf } from './mirror.rules.ts'
import type { HostMirror, MirrorDisk, MirrorMember } from './mirror.schema.ts'
import type { mirrorStore } from './mirror.store.ts'

/** Identifies a member by its label. */
const described = ({ disk, model, serial }: MirrorDisk): string =>
  [disk, model, serial && `serial ${serial}`].filter(Boolean).join(', ')

/** Watches the mirrors of all hosts and publishes changes. */
export function watchMirrors(
  core: Pick<Core, 'events' | 'log'>,
  driver: MirrorDriver,
  hosts: HostPort,
  records: ReturnType<typeof mirrorStore>,
) {
  const seen = new Map<string, { visible: string; state: HostMirror['state'] }>()
  /** Cached models and serial numbers, valid while the array has the same members. */
  const names = new Map<string, { members: string; disks: Promise<MirrorDisk[]> }>()

  const membersOf = async (hostId: string, array: MirrorArray): Promise<MirrorMember[]> => {
    const members = array.members.map(({ disk }) => disk).join()
    const known = names.get(hostId)
    const disks = known?.members === members ? known.disks : driver.disks(hostId)
    names.set(hostId, { members, disks })
    // A failure is not cached.
    disks.catch(() => names.delete(hostId))
    const found = await disks
    return array.members.map(({ disk, state }) => {
      const { model = '', serial = '' } = found.find(each => each.disk === disk) ?? {}
      return { disk, model, serial, state }
    })
  }

  const logChange = async (hostId: string, array: MirrorArray, before: HostMirror['state'] | undefined) => {
    const state = stateOf(array)
    const host = hosts.hostName(hostId)
    // A missing disk is reported even if the others cannot be identified.
    const members = await membersOf(hostId, array).catch(() => undefined)
    if (state === 'healthy' && members !== undefined) {
      await records.put(
        hostId,
        members.map(({ disk, model, serial }) => ({ disk, model, serial })),
      )
    }
    if (state === before) return
    if (state === 'degraded') {
      const known = members ?? array.members.map(member => ({ ...member, model: '', serial: '' }))
      const failed = known.filter(member => member.state === 'failed')
      const lost = [...failed, ...lostOf(array, known, await records.get(hostId))].map(described)
      const left = known.filter(member => member.state === 'active').map(described)
      core.log.warn({ host, lost, left }, 'the boot mirror is degraded: replace the disk')
    } else if (before !== undefined) core.log.info({ host, state }, 'the boot mirror has changed')
  }

  /** Reads an array; changes are published and logged. */
  const readArray = async (hostId: string): Promise<MirrorArray | null> => {
    const array = await driver.array(hostId)
    const before = seen.get(hostId)
    const now = { visible: visibleOf(array), state: stateOf(array) }
    if (before?.visible === now.visible) return array
    seen.set(hostId, now)
    names.delete(hostId)
    if (before !== undefined) core.events.resource('hosts', hostId, 'updated')
    if (array !== null) await logChange(hostId, array, before?.state)
    return array
  }

  return {
    read: readArray,
    /** The last known state; `none` before the first check. */
    stateOf: (hostId: string): HostMirror['state'] => seen.get(hostId)?.state ?? 'none',
    membersOf,
    /** Only the installer creates a mirror. */
    mayHaveMirror: () => hosts.hostIds().some(hostId => seen.get(hostId)?.state !== 'none'),
  }
}
