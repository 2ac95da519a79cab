import type { Core } from '../../../core/api/ports.ts'
import { openRecords, type Revised } from '../../../core/kinds/record-store.ts'
import { memberRecord } from '../../../model/members/member.kind.ts'
import type { RouterDriver } from '../router.driver.ts'
import type { RouterRecord } from '../routing.plan.ts'
import { type Claim, nextClaim, reachOf, TIMES } from './election.rules.ts'
import type { LeaseStore, Report } from './lease.store.ts'
import type { LeaseWatch } from './lease-watch.ts'

export interface KeeperParts {
  readonly driver: Pick<RouterDriver, 'openGate' | 'closeGate'>
  readonly leases: LeaseStore
  readonly watch: LeaseWatch
  /** What this host has to report. */
  findings(): Promise<Pick<Report, 'networkIds' | 'healthy' | 'tunnels'>>
  /** The host of each network adapter behind a router. */
  vmHostsOf(routerId: string): readonly string[]
}

/** Renews the lease of this host, keeps the gates of its gateways open, and takes gateways over or hands them over. */
export function createKeeper(core: Core, { driver, leases, watch, findings, vmHostsOf }: KeeperParts) {
  const ownId = core.hostId
  const members = openRecords(core.store, memberRecord)
  const startedAt = performance.now()
  /** Ids of routers. */
  const open = new Set<string>()
  let renewedAt = -Infinity
  let renewedFor = ''

  const close = async (routerId: string) => {
    open.delete(routerId)
    await driver.closeGate(routerId)
  }

  const openUntil = async (routerId: string, deadline: number) => {
    const seconds = Math.floor((deadline - performance.now()) / 1000)
    if (seconds < 1) return void open.delete(routerId)
    try {
      await driver.openGate(routerId, seconds)
      open.add(routerId)
    } catch (error) {
      // The gate of a new router may not exist yet.
      if (open.delete(routerId)) core.log.warn({ err: error, router: routerId }, 'the uplink cannot be opened')
      return
    }
    // The switch counts from when it got the order. After a stall, that would reach into the time of a successor.
    if (performance.now() + (seconds - 1) * 1000 > deadline) await close(routerId)
  }

  const renew = async (report: Report, held: readonly Revised<Claim>[], isOnlyHost: boolean) => {
    const [began, subject] = [performance.now(), JSON.stringify([report, held, isOnlyHost])]
    const isNews = subject !== renewedFor
    if (!isNews && began - renewedAt < TIMES.renewMs - TIMES.tickMs) return true
    // A single host needs no lease, and spares its disk.
    const isPermanent = isOnlyHost && held.every(({ value }) => value.isPermanent)
    if ((isNews || !isPermanent) && !(await leases.renew(ownId, report, held))) return false
    renewedAt = began
    renewedFor = subject
    await Promise.all(held.map(({ id }) => openUntil(id, isPermanent ? Infinity : began + TIMES.openMs)))
    return true
  }

  const readHosts = async () => {
    const [ids, all] = [await members.ids(), await members.listReadable()]
    const [voter, another] = all.filter(({ value }) => value.voter)
    return {
      ids,
      isOnlyHost: ids.every(id => id === ownId || core.roles.isWitness(id)),
      // No other host can renew its lease without that one.
      onlyVoterId: another === undefined ? voter?.id : undefined,
    }
  }
  type Hosts = Awaited<ReturnType<typeof readHosts>>

  const elect = async ({ id, config }: RouterRecord, claims: readonly Revised<Claim>[], own: Report, hosts: Hosts) => {
    const before = claims.find(claim => claim.id === id)
    const holder = before?.value.hostId ?? ownId
    const isKept = before?.value.isPermanent && hosts.ids.includes(holder)
    // Together with the silence, so that both are of the same report.
    const renewed = watch.reportOf(holder)?.revision ?? 0
    const alive = [{ id: ownId, value: own }, ...watch.peers()]
    const next = nextClaim({
      ownId,
      claim: before?.value,
      hasExpired: !isKept && watch.silenceOf(holder) >= TIMES.takeOverMs,
      candidates: alive
        .filter(({ value }) => value.networkIds.some(each => each === config.uplink?.networkId))
        .map(host => ({ id: host.id, gateways: claims.filter(({ value }) => value.hostId === host.id).length })),
      preferredIds: [config.preferredHostId, hosts.onlyVoterId],
      vmHostIds: vmHostsOf(id).filter(hostId => alive.some(host => host.id === hostId)),
      reaches: reachOf(alive),
      zoneOf: core.roles.zoneOf,
      isOnlyHost: hosts.isOnlyHost,
      isStarting: performance.now() - startedAt < TIMES.startMs,
    })
    if (next === undefined) return
    // Should the change fail, the next turn opens the gate again.
    renewedFor = ''
    // A gate that could not be given a time limit may still be open without one.
    if (holder === ownId && (next.hostId !== ownId || !open.has(id))) await close(id)
    core.log.info({ router: id, from: before?.value.hostId, to: next.hostId }, 'assigning the gateway of a router')
    await leases.change(id, next, before, renewed)
  }

  /** A claim outlives the uplink of its router: its host may be cut off, and not know of the change. */
  const removeLeftovers = async (routerIds: readonly string[], claims: readonly Revised<Claim>[], hosts: Hosts) => {
    for (const { id, revision } of claims) if (!routerIds.includes(id)) await leases.claims.delete(id, revision)
    for (const id of await leases.reports.ids())
      if (id === ownId ? routerIds.length === 0 : !hosts.ids.includes(id)) await leases.reports.delete(id)
  }

  return {
    /** `read` gives the routers, and the ids also of those that this version cannot read. */
    async turn(read: () => Promise<{ routers: readonly RouterRecord[]; ids: readonly string[] }>): Promise<void> {
      // Before the routers, so that the claim of a new one is not taken for a leftover.
      const claims = await leases.claims.list()
      const [{ routers, ids }, hosts] = [await read(), await readHosts()]
      const linked = routers.filter(({ config }) => config.uplink !== null)
      const held = claims.filter(({ id, value }) => value.hostId === ownId && linked.some(each => each.id === id))
      for (const id of open) if (!held.some(claim => claim.id === id)) await close(id)
      if (ids.length === 0) renewedFor = ''
      else {
        const report: Report = { format: 1, ...(await findings()), routerIds: [...open].sort() }
        if (!(await renew(report, held, hosts.isOnlyHost))) return
        for (const router of linked) await elect(router, claims, report, hosts)
      }
      await removeLeftovers(ids, claims, hosts)
    },
  }
}
