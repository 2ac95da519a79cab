import type { Alert, Cluster, FailoverState, MapHost, MapVm } from '../../../../mgmt/api-types.ts'
import { spareVotes } from '../../../../mgmt/src/cluster/failover/report.rules.ts'
import { paths } from '../../util/paths.ts'
import { plural } from '../../util/units.ts'
import { isRunning, sum } from './summary.ts'

export type Level = 'ok' | 'warn' | 'bad'
export type Fact = { text: string; tone: Level | 'neutral'; href: string }
export type Verdict = { level: Level; title: string; facts: Fact[] }

export type Evidence = {
  cluster: Pick<Cluster, 'id' | 'members' | 'readOnlyReason'>
  hosts: readonly (Pick<MapHost, 'id' | 'name' | 'status' | 'maintenance'> & {
    vms: readonly Pick<MapVm, 'power' | 'protected'>[]
  })[]
  alerts: readonly Pick<Alert, 'severity' | 'acknowledged'>[]
  failover: FailoverState | undefined
  /** Why the protected VMs of some host would not fit on the others. */
  shortage: string | null
  slowVms: number
}

const AND = new Intl.ListFormat('en-GB')
const NAMED = 3

const are = (count: number, noun: string) => `${plural(count, noun)} ${count === 1 ? 'is' : 'are'}`
const hostsAre = (names: readonly string[]) =>
  names.length > NAMED ? are(names.length, 'host') : `${AND.format(names)} ${names.length === 1 ? 'is' : 'are'}`
const fact = (isTrue: boolean, tone: Fact['tone'], text: string, href: string): Fact[] =>
  isTrue ? [{ text, tone, href }] : []

function quorumFact({ id, members }: Evidence['cluster'], isDegraded: boolean): Fact {
  const href = paths.cluster()
  if (id === null || members.length === 1) return { tone: 'neutral', text: 'Standalone host, without failover', href }
  const spare = spareVotes(members)
  if (spare < 0) return { tone: 'bad', text: 'No changes are possible until quorum is restored', href }
  if (spare === 0)
    return { tone: 'warn', text: `${isDegraded ? 'One more failure' : 'One host failure'} can stop all changes`, href }
  const hosts = `${spare === 1 ? 'one' : spare}${isDegraded ? ' more' : ''} ${spare === 1 ? 'host fails' : 'hosts fail'}`
  return { tone: 'ok', text: `Keeps quorum if any ${hosts}`, href }
}

function failoverFacts({ cluster, hosts, failover, shortage }: Evidence): Fact[] {
  if (cluster.members.length === 1 || failover === undefined) return []
  const href = paths.cluster('availability')
  if (!failover.enabled) return [{ tone: 'neutral', text: 'High availability is disabled', href }]
  const running = hosts.flatMap(({ vms }) => vms).filter(isRunning)
  const covered = running.filter(vm => vm.protected).length
  const waiting = sum(failover.hosts, host => host.awaitingRestart)
  const text = `${covered} of ${plural(running.length, 'running VM')} protected`
  return [
    ...fact(waiting > 0, 'bad', `${are(waiting, 'protected VM')} not restarted yet`, href),
    ...fact(shortage !== null, 'warn', 'Not enough memory for a failover', href),
    ...fact(running.length > 0, covered === running.length ? 'ok' : 'neutral', text, paths.vms()),
  ]
}

/** The state of the installation in a headline, which names the worst problem, and a few facts. */
export function verdictOf(evidence: Evidence): Verdict {
  const { cluster, hosts, alerts, slowVms, shortage } = evidence
  const silent = [
    ...hosts.filter(({ status }) => status === 'offline'),
    ...cluster.members.filter(({ status }) => status === 'unreachable'),
  ]
  const down = [...new Map(silent.map(({ id, name }) => [id, name])).values()].sort()
  const serviced = hosts.filter(host => host.maintenance !== 'off' && host.status !== 'offline').map(host => host.name)
  const count = (power: MapVm['power']) => sum(hosts, ({ vms }) => vms.filter(vm => vm.power === power).length)
  const [unknown, crashed, paused] = [count('unknown'), count('crashed'), count('paused')]
  const open = (severity: Alert['severity']) =>
    alerts.filter(alert => alert.severity === severity && alert.acknowledged === null).length

  const facts = [
    quorumFact(cluster, down.length > 0),
    ...failoverFacts(evidence),
    ...fact(unknown > 0, 'bad', `${are(unknown, 'VM')} unreachable`, paths.vmsThatAre('unknown')),
    ...fact(crashed > 0, 'bad', `${plural(crashed, 'VM')} crashed`, paths.vmsThatAre('crashed')),
    ...fact(paused > 0, 'warn', `${are(paused, 'VM')} paused`, paths.vmsThatAre('paused')),
    ...fact(slowVms > 0, 'warn', `${are(slowVms, 'VM')} slow`, paths.monitoring()),
    ...fact(serviced.length > 0, 'neutral', `${hostsAre(serviced)} in maintenance mode`, paths.hosts()),
  ]
  const verdict = (level: Level, title: string) => ({ level, title, facts })
  if (cluster.id !== null && spareVotes(cluster.members) < 0) return verdict('bad', 'The cluster has lost quorum')
  if (down.length > 0) return verdict('bad', `${hostsAre(down)} not responding`)
  if (cluster.readOnlyReason !== null) return verdict('bad', 'The cluster is read-only')
  if (open('critical') > 0) return verdict('bad', plural(open('critical'), 'critical alert'))
  const needsAttention = open('warning') + crashed + unknown > 0 || shortage !== null
  return needsAttention ? verdict('warn', 'Needs attention') : verdict('ok', 'Healthy')
}
