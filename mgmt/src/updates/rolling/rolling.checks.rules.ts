import type { Cluster } from '../../cluster/cluster.schema.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'

/** Whether a host of a cluster may go down. Pure. */

type State = Pick<Cluster, 'members' | 'readOnlyReason'>

const STATUS = {
  joining: 'is joining the cluster',
  leaving: 'is leaving the cluster',
  unreachable: 'is not responding',
} as const

/** What prevents a host from restarting now: another one is missing, or the others would have no quorum. */
export function whyStay({ members, readOnlyReason }: State, hostId: string): string[] {
  const missing = members.flatMap(({ name, status }) => (status === 'online' ? [] : [`${name} ${STATUS[status]}.`]))
  if (missing.length > 0) return missing
  if (readOnlyReason !== null) return [readOnlyReason]
  // Of two hosts only one votes, so it cannot be spared.
  if (members.length < 3) return []
  const voters = members.filter(({ voter, silentVoter }) => voter || silentVoter)
  const left = voters.filter(({ id, voter }) => voter && id !== hostId).length
  if (left > 1 && 2 * left > voters.length) return []
  return ['The other hosts would have no quorum: a voting host is not in sync yet.']
}

/** What a restart of all hosts means for the users of this cluster. */
export function effectsOn({ members }: State, hasFailover = false): string[] {
  const voters = members.filter(({ voter }) => voter)
  const [only, ...more] = voters
  if (members.length < 2 || only === undefined || more.length > 0) return []
  const readOnly = `While ${only.name} restarts, the configuration cannot be changed: it is the only voting host.`
  const suspended = 'Failover is suspended during that time. Protected VMs on the other host keep running.'
  return hasFailover ? [readOnly, suspended] : [readOnly]
}

interface Version {
  version: string
  /** The highest feature level that it supports. */
  level: number
}

/** Hosts of two successive levels work together, whatever their versions are. */
export function whyNotUpdate(hosts: readonly (Version & { name: string })[], target: Version): string[] {
  const newer = hosts.filter(({ version }) => compareVersions(version, target.version) > 0)
  if (newer.length > 0)
    return newer.map(({ name, version }) => `${name} runs version ${version}, which is newer than ${target.version}.`)
  if (hosts.every(({ version }) => version === target.version))
    return [`All hosts run version ${target.version} already.`]
  return hosts
    .filter(({ level }) => level < target.level - 1)
    .map(
      ({ name, level }) =>
        `${name} supports feature level ${level}, and version ${target.version} level ${target.level}. Only successive levels work together: first update ${name} to a version of level ${level + 1}.`,
    )
}
