import type { Certificate } from '../../auth/auth.schema.ts'
import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import type { Metrics, ResourceRef } from '../../core/api/common.schema.ts'
import { judgeDisk } from '../../host/hardware/inventory.rules.ts'
import type { InventoryDisk } from '../../host/hardware/inventory.schema.ts'
import { describeLoss } from '../../host/mirror/loss.rules.ts'
import type { HostMirror } from '../../host/mirror/mirror.schema.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { TimeState } from '../../host/time/time.schema.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import { nestedWitnessWarning, runsVms, vmOfHost } from '../../model/members/role.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { HostNetworkState } from '../../network/host-networks/host-network.schema.ts'
import type { Network } from '../../network/network.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { CephCluster } from '../../storage/types/ceph/cluster.schema.ts'
import type { HostUpdate } from '../../updates/host/update.schema.ts'
import { BUSY_PERCENT, EXPIRES_DAYS, OVERCOMMITTED } from './conditions.rules.ts'

/** The problems that users are told about, apart from those in `high-availability.rules.ts`. Pure. */

export interface Problem extends Pick<Alert, 'kind' | 'severity' | 'title' | 'message' | 'resource' | 'page'> {
  /** What distinguishes it from others of its kind. */
  subject: string
  /** In seconds; overrides the default of its kind. */
  raiseAfter?: number
  /** When it began, if that is known more exactly than by the check that found it. */
  since?: string | undefined
  /** This host may be out of date about it, so it raises no alert. Nor does it resolve one. */
  isInDoubt?: boolean
}

type Named = Pick<ResourceRef, 'id' | 'name'>

const pageOf = {
  host: ({ id }: Named, tab?: string) => `/hosts/${id}${tab ? `?tab=${tab}` : ''}`,
  pools: '/pools',
  cluster: '/cluster',
}
const ofHost = ({ id, name }: Named, tab?: string) => ({
  resource: { kind: 'hosts' as const, id, name },
  page: pageOf.host({ id, name }, tab),
  subject: id,
})
const refOf = <K extends ResourceRef['kind']>(kind: K, { id, name }: Named) => ({ kind, id, name })

/** `stoppedAt` is set for a host that was shut down, and has not returned. */
export function absence(
  member: Pick<ClusterMember, 'id' | 'name' | 'role'>,
  { stoppedAt, since, isFenced }: { stoppedAt: string | undefined; since: string | undefined; isFenced: boolean },
): Problem {
  const { id, name } = member
  const where = { ...ofHost({ id, name }), page: pageOf.cluster, since: stoppedAt ?? since }
  if (stoppedAt !== undefined)
    return {
      ...where,
      kind: 'host-off',
      severity: 'warning',
      title: `${name} is off`,
      message: 'It was shut down or restarted, and has not come back. Power it on, or check its console.',
    }
  const ofVms = isFenced
    ? 'It is fenced, so its protected VMs no longer run there. Its other VMs may still be running.'
    : 'Its virtual machines may still be running.'
  const effect = runsVms(member) ? ofVms : 'The witness cannot vote.'
  return {
    ...where,
    kind: 'host-unreachable',
    severity: 'critical',
    title: `${name} is not responding`,
    message: `${effect} Check its power, network and console.`,
  }
}

export const cutOff = (host: Named, reason: string): Problem => ({
  ...ofHost(host),
  page: pageOf.cluster,
  kind: 'cut-off',
  severity: 'critical',
  title: `The cluster is read-only on ${host.name}`,
  message: reason,
})

/** A witness that is a VM of its own cluster. `vmsByMac` are the VMs of all hosts. */
export function witnessProblems(host: Host, vmsByMac: Readonly<Record<string, string>>): Problem[] {
  const vm = vmOfHost(host.state.nics, vmsByMac)
  if (vm === undefined) return []
  return [
    {
      ...ofHost(host),
      page: pageOf.cluster,
      kind: 'service',
      severity: 'warning',
      subject: `${host.id} witness`,
      title: `The witness ${host.name} runs on its own cluster`,
      message: nestedWitnessWarning(host.name, vm),
      raiseAfter: 0,
    },
  ]
}

export const failedCheck = (host: Named, check: string, reason: string): Problem => ({
  ...ofHost(host, 'logs'),
  kind: 'service',
  severity: 'critical',
  subject: `${host.id} ${check}`,
  title: `${host.name} is not healthy: ${check}`,
  message: `${reason.replace(/\.$/, '')}. See the logs of the host.`,
})

/** The errors are only logged: they may contain details that do not belong in a notification. */
export function monitoringProblems(host: Named, failingChecks: readonly string[]): Problem[] {
  if (failingChecks.length === 0) return []
  const reason = `Alerts may be missing or out of date, because these checks are failing: ${failingChecks.join(', ')}`
  const title = `Monitoring is incomplete on ${host.name}`
  return [{ ...failedCheck(host, 'monitoring', reason), title, severity: 'warning', raiseAfter: 0 }]
}

export function fencingProblems(host: Named, reason: string | undefined): Problem[] {
  if (reason === undefined) return []
  const title = `High availability does not protect the VMs of ${host.name}`
  return [{ ...failedCheck(host, 'fencing', reason), title }]
}

/**
 * One for all networks of a host, because they usually fail together. The management uplink has a health check. Its kind
 * is one that earlier versions can read.
 */
export function networkProblems(host: Named, networks: readonly Network[]): Problem[] {
  const isWatched = ({ config }: Network) => config.type !== 'bridged' || config.uplink !== undefined
  const unwell = networks.filter(network => isWatched(network) && network.state.status !== 'active')
  const down = unwell.filter(({ state }) => state.status === 'down')
  const [first, ...others] = down.length > 0 ? down : unwell
  if (first === undefined) return []
  const { status, problem } = first.state
  const which = others.length === 0 ? `Network ${first.name} is` : `${others.length + 1} networks are`
  return [
    {
      ...ofHost(host),
      kind: 'service',
      subject: `${host.id} guest networks`,
      page: others.length === 0 ? `/networks/${first.id}` : '/networks',
      severity: status === 'down' ? 'critical' : 'warning',
      title: `${which} ${status} on ${host.name}`,
      message: problem ?? 'See the logs of the host.',
      // Longer than a repair takes.
      raiseAfter: 30,
    },
  ]
}

/** One for each host, about the worst of its uplinks and host networks. */
export function hostNetworkProblems(host: Named, state: HostNetworkState | undefined): Problem[] {
  const links = [
    // If it is down, the other hosts report that they cannot reach this one.
    ...(state?.management.status === 'degraded' ? [{ ...state.management, label: 'The management uplink' }] : []),
    ...(state?.uplinks ?? []).map(link => ({ ...link, label: `Uplink ${link.name}` })),
    ...(state?.networks ?? []).map(link => ({ ...link, label: `Host network ${link.name}` })),
  ]
  const down = links.find(({ status }) => status === 'down' || status === 'failed')
  const worst = down ?? links.find(({ status }) => status === 'degraded')
  if (worst === undefined) return []
  return [
    {
      ...ofHost(host),
      kind: 'service',
      subject: `${host.id} host networks`,
      page: '/host-networks',
      severity: down ? 'critical' : 'warning',
      title: `${worst.label} is ${down ? 'down' : 'degraded'} on ${host.name}`,
      message: worst.problem ?? 'See the logs of the host.',
      raiseAfter: 30,
    },
  ]
}

export function diskProblems(host: Named, disks: readonly InventoryDisk[]): Problem[] {
  return disks.flatMap((disk): Problem[] => {
    const { tone, label } = judgeDisk(disk)
    if (tone !== 'bad' && tone !== 'warn') return []
    const what = [disk.model, disk.serial && `serial number ${disk.serial}`].filter(Boolean).join(', ')
    const advice =
      tone === 'bad'
        ? 'Replace it now: it reports that it is failing.'
        : 'Have a replacement ready, and check its cooling.'
    return [
      {
        ...ofHost(host, 'hardware'),
        kind: 'disk',
        severity: tone === 'bad' ? 'critical' : 'warning',
        subject: `${host.id} ${disk.serial || disk.name}`,
        title: `Disk ${disk.name} of ${host.name}: ${label.toLowerCase()}`,
        message: `${what || disk.name}. ${advice}`,
      },
    ]
  })
}

export function mirrorProblems(host: Named, mirror: HostMirror): Problem[] {
  if (mirror.state !== 'degraded') return []
  const title = `Boot mirror degraded on ${host.name}`
  const message = `${describeLoss(mirror)} Replace the missing disk: the mirror has no redundancy.`
  return [{ ...ofHost(host), kind: 'mirror', severity: 'warning', title, message }]
}

export function timeProblems(host: Named, time: TimeState): Problem[] {
  if (time.synchronised) return []
  const title = `The clock of ${host.name} is not synchronised`
  const message = time.problem ?? 'Check its time servers.'
  return [{ ...ofHost(host, 'time'), kind: 'time', severity: 'warning', title, message }]
}

export function updateProblems(host: Named, { running, last }: HostUpdate): Problem[] {
  if (last?.outcome !== 'failed') return []
  const title = `${host.name} was rolled back to version ${running}`
  const message = last.reason ?? `Version ${last.to} did not become healthy.`
  return [{ ...ofHost(host, 'updates'), kind: 'update', severity: 'warning', title, message }]
}

const DAY_MS = 86_400_000

/** A self-signed certificate is always renewed in time. */
export function certificateProblems(host: Named, certificate: Certificate, now: number): Problem[] {
  const days = Math.floor((Date.parse(certificate.validTo) - now) / DAY_MS)
  if (certificate.selfSigned || days > EXPIRES_DAYS.warning) return []
  const severity = days > EXPIRES_DAYS.critical ? 'warning' : 'critical'
  const when = days < 0 ? 'has expired' : days < 2 ? 'is about to expire' : `expires in ${days} days`
  const message = 'Upload a new one, or check why it was not renewed automatically.'
  const page = '/settings?tab=certificate'
  return [
    { ...ofHost(host), page, kind: 'certificate', severity, title: `The certificate of ${host.name} ${when}`, message },
  ]
}

const mean = (values: readonly (number | null)[]): number => {
  const known = values.filter(value => value !== null)
  return known.reduce((sum, value) => sum + value, 0) / Math.max(1, known.length)
}

/** `load` covers ten minutes; a shorter period raises no alert. */
export function loadProblems({ state, ...host }: Pick<Host, 'id' | 'name' | 'state'>, load: Metrics): Problem[] {
  const [first = 0, last = 0] = [load.timestamps[0], load.timestamps.at(-1)]
  if (last - first < 540) return []
  const cpu = mean(load.series.cpuPercent ?? [])
  const memory = (100 * mean(load.series.memoryUsedBytes ?? [])) / Math.max(1, state.memoryBytes)
  const of = (kind: 'processor' | 'memory', percent: number, title: string, message: string): Problem[] =>
    percent < BUSY_PERCENT[kind] ? [] : [{ ...ofHost(host, 'load'), kind, severity: 'warning', title, message }]
  const move = runsVms(state)
    ? 'Migrate virtual machines to other hosts, or reduce their size.'
    : 'Give the witness more resources.'
  return [
    ...of('processor', cpu, `High CPU usage on ${host.name}`, `For ten minutes or longer. ${move}`),
    ...of('memory', memory, `${host.name} is low on memory`, `Processes may be killed soon. ${move}`),
  ]
}

/** The free space of a pool. For a shared pool, only one host reports it. */
export function spaceProblems({ id, name, state }: Pool): Problem[] {
  const { status, alert, problem, provisionedBytes = 0, capacityBytes, usedBytes } = state
  if (status === 'offline') return []
  const where = { resource: refOf('pools', { id, name }), page: pageOf.pools, subject: id }
  if (problem !== null) {
    const title = alert === 'critical' ? `Pool ${name} is nearly full` : `Pool ${name} is filling up`
    return [
      {
        ...where,
        kind: 'pool-space',
        severity: alert === 'critical' ? 'critical' : 'warning',
        title,
        message: problem,
      },
    ]
  }
  const { provisionedShare, usedShare } = OVERCOMMITTED
  if (provisionedBytes < capacityBytes * provisionedShare || usedBytes < capacityBytes * usedShare) return []
  const percent = Math.round((100 * provisionedBytes) / capacityBytes)
  return [
    {
      ...where,
      kind: 'pool-overcommitted',
      severity: 'info',
      title: `Pool ${name} is overcommitted`,
      message: `Its volumes can grow to ${percent} % of its capacity, and it is filling up. Add capacity, or delete what is not needed.`,
    },
  ]
}

/** What a host fails to do for a pool that works. */
export function poolUpkeepProblems(host: Named, { id, name, state }: Pool): Problem[] {
  const failures = [
    { what: 'growth', title: 'cannot expand', message: state.growthProblem },
    { what: 'header', title: 'has a problem with the header of', message: state.headerProblem },
  ]
  return failures.flatMap(({ what, title, message }): Problem | [] =>
    message === undefined
      ? []
      : {
          resource: refOf('pools', { id, name }),
          page: pageOf.pools,
          subject: `${what} ${id} ${host.id}`,
          kind: 'service',
          severity: 'warning',
          title: `${host.name} ${title} the pool ${name}`,
          message,
        },
  )
}

export function poolMirrorProblems({ id, name, state }: Pool): Problem[] {
  if (!state.mirrors?.some(({ status }) => status === 'degraded')) return []
  const title = `Mirror degraded in the pool ${name}`
  const message = 'A disk has failed or is missing. Replace it: the pool has no redundancy.'
  const about = { resource: refOf('pools', { id, name }), page: pageOf.pools, subject: id }
  return [{ ...about, kind: 'mirror', severity: 'warning', title, message }]
}

/** Reported by Ceph while a host restarts on purpose. */
const EXPECTED = new Set(['OSD_FLAGS'])

export function copiesProblems({ id, name }: Named, { problems }: CephCluster): Problem[] {
  const [worst, ...others] = problems.filter(({ code }) => !EXPECTED.has(code))
  if (worst === undefined) return []
  const more = others.map(({ problem }) => problem).join(' ')
  return [
    {
      resource: refOf('pools', { id, name }),
      page: pageOf.pools,
      subject: id,
      kind: 'pool-copies',
      severity: worst.severity,
      title: `Ceph pool ${name}: ${worst.problem.replace(/\.$/, '')}`,
      message: `${worst.advice} ${more}`.trim(),
      // VMs may be stalled, which a host that reboots does not explain.
      ...(worst.severity === 'critical' && { raiseAfter: 60 }),
    },
  ]
}

/** A VM that stopped unexpectedly, or was paused because something is wrong. */
export function vmProblems({ id, name, state }: Vm): Problem[] {
  if (state.problem === null || (state.power !== 'crashed' && state.power !== 'paused')) return []
  const title = state.power === 'crashed' ? `${name} stopped unexpectedly` : `${name} was paused`
  const where = { resource: refOf('vms', { id, name }), page: `/vms/${id}`, subject: id }
  return [{ ...where, kind: 'vm', severity: 'critical', title, message: state.problem }]
}
