import { ApiError } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import { readMonitorView } from '../../../system/ceph/quorum.ts'
import type { PoolTypeOptions } from '../pool.types.ts'
import type { cephAdministrator } from './ceph.admin.ts'
import { type Members, memberNamed } from './ceph.members.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephStore } from './ceph.store.ts'
import { type Side, verdictOf } from './split.rules.ts'

/** A client that has connected during an election backs off, so a new one gets its reply sooner. */
const QUERY_MS = 8_000
/** Ceph is queried at each check for this long after a side was lost, and otherwise at this interval. */
const SETTLES_MS = 60_000
/** A host that is cut off takes over when the other side fails. */
const CUT_OFF_MS = 10_000

interface Options extends Pick<PoolTypeOptions, 'hostId' | 'log'> {
  members: Members
  /** Whether the network of a pool leads to a host. */
  reaches(poolId: string, hostId: string): Promise<boolean>
  keys: Pick<CephStore, 'get'>
  asAdministrator: ReturnType<typeof cephAdministrator>
}

const flag = (prefix: string, ids: readonly number[]) => ({ prefix, flags: 'noup', who: ids.map(id => `osd.${id}`) })

/** Lets all OSDs come up again that were held down. */
export async function releaseAll(at: ceph.Administration): Promise<void> {
  const held = (await readMonitorView(at)).osds.flatMap(({ id, isHeld }) => (isHeld ? id : []))
  if (held.length > 0) await ceph.command(at, flag('osd unset-group', held))
}

/** Watches the two sides of pools with a witness, and keeps the OSDs of a lost side down until it is back. */
export function splitWatch({ hostId, log, members, reaches, keys, asAdministrator }: Options) {
  const self = nameOfHost(hostId)
  const seen = new Map<string, { reached: string; changedAt: number; askedAt: number; isCutOff: boolean }>()

  const reach = async (poolId: string, hosts: readonly string[]): Promise<Side> => {
    if (hosts.includes(self)) return { hosts, isReached: true }
    const ids = hosts.flatMap(name => memberNamed(members, name) ?? [])
    const replies = await Promise.all(ids.map(each => reaches(poolId, each)))
    return { hosts, isReached: replies.includes(true) }
  }

  const decide = async (at: ceph.Administration, sides: readonly Side[]): Promise<boolean> => {
    const { hold, release, isCutOff } = verdictOf(self, sides, await readMonitorView(at, QUERY_MS))
    if (release.length > 0) await ceph.command(at, flag('osd unset-group', release), { timeoutMs: QUERY_MS })
    if (hold.length === 0) return isCutOff
    const lost = sides.flatMap(({ hosts, isReached }) => (isReached ? [] : hosts))
    log.warn({ osds: hold, hosts: lost }, 'Ceph continues without the disks of hosts that are not responding')
    const down = { prefix: 'osd down', ids: hold.map(String) }
    const managers = lost.map(who => ({ prefix: 'mgr fail', who }))
    await ceph.commands(at, [flag('osd set-group', hold), down, ...managers], { timeoutMs: QUERY_MS })
    return isCutOff
  }

  return {
    /** False for a pool that needs no watching. */
    async check(id: string): Promise<boolean> {
      const names = (await keys.get(id))?.sides
      if (names === undefined) {
        seen.delete(id)
        return false
      }
      const sides = await Promise.all(names.map(hosts => reach(id, hosts)))
      const [reached, now] = [sides.map(({ isReached }) => isReached).join(), performance.now()]
      const before = seen.get(id)
      const state =
        before?.reached === reached ? before : { reached, changedAt: now, askedAt: -SETTLES_MS, isCutOff: false }
      seen.set(id, state)
      const isSettling = sides.some(({ isReached }) => !isReached) && now - state.changedAt < SETTLES_MS
      if (!isSettling && now - state.askedAt < (state.isCutOff ? CUT_OFF_MS : SETTLES_MS)) return true
      try {
        state.isCutOff = await asAdministrator({ id }, at => decide(at, sides))
        state.askedAt = now
      } catch (error) {
        if (!ceph.isSilent(error)) throw error
        state.changedAt = now
      }
      return true
    },

    /** The monitors still respond to such a host through the witness, but its reads and writes block. */
    refuseCutOff(id: string): void {
      if (!seen.get(id)?.isCutOff) return
      const problem = 'The current data is on hosts that this one cannot reach. Check their power and the network.'
      throw new ApiError('unavailable', problem)
    },
  }
}
