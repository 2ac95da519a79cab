import { ApiError } from '../../core/api/errors.ts'
import type { IscsiDriver, Session } from './iscsi.driver.ts'
import { discoveryRefused, type Portal, portalText } from './iscsi.rules.ts'

const TARGETS = ['iqn.2026-12.example.nas:disks', 'iqn.2026-12.example.nas:backup']
/** The target that wants a password, and the one it wants. */
const GUARDED = TARGETS[1]
const PASSWORD = 'correct-password'

/** A storage system with two portals. One with `error` in its address does not respond, one with `chap` requires the password for discovery too. */
export function createSimIscsiDriver(): IscsiDriver {
  const sessions = new Map<string, Session[]>()
  const of = (hostId: string) => sessions.get(hostId) ?? []
  const reach = (portal: Portal) => {
    if (!portal.address.includes('error')) return
    throw new ApiError('unavailable', `${portalText(portal)} is not responding. Check the address and the network.`)
  }
  return {
    initiatorName: async hostId => `iqn.1993-08.org.debian:01:${hostId.replaceAll('-', '').slice(-12)}`,
    async discover(_hostId, portal, login) {
      reach(portal)
      if (portal.address.includes('chap') && login?.password !== PASSWORD)
        throw new ApiError('unavailable', discoveryRefused(portal, login !== undefined))
      const second = { ...portal, port: portal.port + 1 }
      return TARGETS.flatMap(target => [portal, second].map(each => ({ target, portal: each })))
    },
    sessions: async hostId => of(hostId),
    async connect(hostId, target, portal, login) {
      reach(portal)
      if (!target.includes('example'))
        throw new ApiError('unavailable', `${portalText(portal)} has no target ${target}.`)
      if (target === GUARDED && login?.password !== PASSWORD) {
        throw new ApiError('unavailable', `${portalText(portal)} rejected this host. Check the CHAP user and password.`)
      }
      const disks = [`/dev/mapper/3600140500000000${TARGETS.indexOf(target)}`]
      sessions.set(hostId, [...of(hostId), { target, portal, isConnected: true, disks }])
    },
    usedDisk: async () => undefined,
    async disconnect(hostId, target) {
      sessions.set(
        hostId,
        of(hostId).filter(each => each.target !== target),
      )
    },
    joinPaths: async () => {},
    revive: async () => {},
    rescan: async () => {},
  }
}
