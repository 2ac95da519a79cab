import { randomBytes } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { oneByOne } from '../../core/lib/together.ts'
import { iscsiSessions, multipathOf } from '../../system/disks/iscsi.sysfs.ts'
import * as iscsiadm from '../../system/disks/iscsiadm.ts'
import { addPath, reinstatePaths, removeMultipath, startMultipath } from '../../system/disks/multipath.ts'
import type { IscsiDriver } from './iscsi.driver.ts'
import { createPathRecovery } from './iscsi.path-recovery.ts'
import { discoveryRefused, type Portal, portalText, usedText } from './iscsi.rules.ts'

/** The domain is Debian's, whose initiator this is. */
const NAME_PREFIX = 'iqn.1993-08.org.debian:01:'

const inUse = (disk: string, cause?: unknown) => new ApiError('in_use', usedText(disk), { cause })

async function joinedDisks(target: string) {
  const disks = (await iscsiSessions()).filter(each => each.target === target).flatMap(({ disks }) => disks)
  return (await Promise.all(disks.map(disk => multipathOf(disk)))).filter(each => each !== undefined)
}

const silent = (portal: Portal, cause: unknown) =>
  new ApiError(
    'unavailable',
    `${portalText(portal)} is not responding. Check the address, the network and the firewall of the storage system.`,
    { cause },
  )

function explained(error: unknown, portal: Portal, { isMutual = false } = {}): unknown {
  const at = portalText(portal)
  if (isMutual && iscsiadm.reasonOf(error) !== undefined && !iscsiadm.isUnreachable(error)) {
    const message = `The login to ${at} with mutual CHAP failed. Check the users and passwords of both directions, the target name, and that the target allows this host’s initiator name.`
    return new ApiError('unavailable', message, { cause: error })
  }
  if (iscsiadm.isRefused(error)) {
    const message =
      `${at} rejected this host. Check the CHAP user and password, and that the target allows this host’s ` +
      'initiator name.'
    return new ApiError('unavailable', message, { cause: error })
  }
  if (iscsiadm.isUnreachable(error)) return silent(portal, error)
  const reason = iscsiadm.reasonOf(error)
  if (reason === undefined) return error
  const message = `The login to ${at} failed (${reason}). Check the address and target name, and that the target allows this host’s initiator name.`
  return new ApiError('unavailable', message, { cause: error })
}

async function initiatorName(): Promise<string> {
  const current = await iscsiadm.readInitiatorName()
  if (current !== undefined) return current
  const name = `${NAME_PREFIX}${randomBytes(6).toString('hex')}`
  await iscsiadm.writeInitiatorName(name)
  return name
}

/** The machine that this process runs on. */
export function createLinuxIscsiDriver(): IscsiDriver {
  const revive = createPathRecovery({ sessions: iscsiSessions, multipathOf, reinstatePaths })
  let isTidy = false
  const pathOf = async (disk: string) => {
    const joined = await multipathOf(disk)
    return joined ? `/dev/mapper/${joined.name}` : `/dev/${disk}`
  }
  return {
    initiatorName,

    async discover(_hostId, portal, login, signal) {
      try {
        return await iscsiadm.discover(portal, login, signal)
      } catch (error) {
        // iscsiadm tries again for longer than a user waits.
        if (signal.aborted) throw silent(portal, error)
        if (iscsiadm.isRefused(error))
          throw new ApiError('unavailable', discoveryRefused(portal, login !== undefined), { cause: error })
        throw explained(error, portal)
      }
    },

    async sessions() {
      const all = await iscsiSessions()
      return await Promise.all(
        all.map(async ({ target, address, port, isConnected, disks }) => ({
          target,
          portal: { address, port },
          isConnected,
          disks: await Promise.all(disks.map(pathOf)),
        })),
      )
    },

    async connect(_hostId, target, portal, login, signal) {
      // The initiator does not start without one.
      await initiatorName()
      // First, so that it has every disk before anything else finds a single path to it.
      await startMultipath()
      try {
        await iscsiadm.connect(target, portal, login, signal)
      } catch (error) {
        throw explained(error, portal, { isMutual: login?.mutual !== undefined })
      }
    },

    usedDisk: async (_hostId, target) => (await joinedDisks(target)).find(({ holders }) => holders.length > 0)?.name,

    async disconnect(_hostId, target) {
      const joined = await joinedDisks(target)
      for (const { name, holders } of joined) if (holders.length > 0) throw inUse(name)
      for (const name of new Set(joined.map(each => each.name))) {
        await removeMultipath(name).catch(error => {
          throw inUse(name, error)
        })
      }
      await iscsiadm.disconnect(target)
    },

    async joinPaths() {
      const disks = (await iscsiSessions()).filter(({ isConnected }) => isConnected).flatMap(({ disks }) => disks)
      await oneByOne(disks, async disk => {
        if ((await multipathOf(disk)) === undefined) await addPath(disk)
      })
    },

    async revive() {
      await revive()
      if (isTidy) return
      isTidy = true
      await iscsiadm.forgetDiscoveries()
    },
    rescan: () => iscsiadm.rescan(),
  }
}
