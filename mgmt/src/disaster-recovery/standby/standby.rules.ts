import type { Backup } from '../../backups/catalog/backup.schema.ts'
import { type Here, isFrom, likelySource, traceOf } from '../../backups/catalog/lineage.rules.ts'
import { newestFirst } from '../../backups/jobs/retention.rules.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import { abandonmentText, isAbandoned, removedDiskProblem, replicaLagLimit } from './abandonment.rules.ts'
import type { Mappings } from './mappings.schema.ts'
import type { Held, HeldSource, StandbyState, StoredStandby } from './standby.kind.ts'
import type { StandbyVm, StandbyVmConfig } from './standby.schema.ts'

type Named = { id: string; name: string }

/** A standby with what is needed to judge it. */
export interface Judged {
  standby: StoredStandby
  state: StandbyState | undefined
  /** Of this installation. */
  networks: readonly Named[]
  now: number
  isUnpaired?: boolean
}

export const standbyRef = ({ id, name }: Named): ResourceRef => ({ kind: 'standby-vms', id, name })

export const sameName = (a: string, b: string) => a.toLowerCase() === b.toLowerCase()

export const isNamed = ({ id, name }: Named, nameOrId: string) => id === nameOrId || sameName(name, nameOrId)

export const mappingOf = ({ networkMappings = [] }: Mappings, networkName: string) =>
  networkMappings.find(({ from }) => sameName(from, networkName))

export function volumeOf(held: Held, diskId: string): string {
  const disk = held.disks.find(({ id }) => id === diskId)
  if (disk === undefined) throw new Error(`the standby has no disk ${diskId}`)
  return disk.volumeId
}

/** Such a replica gets only the networks that it is mapped to: its source chooses their names and ids. */
const isFromOtherSite = ({ replication }: StandbyVmConfig) => Boolean(replication?.siteId)

/** The networks for a failover, by adapter. Those that are not listed keep theirs. */
export function chosenNetworks(config: StandbyVmConfig, { config: { nics }, networks }: Manifest, wanted: Mappings) {
  return nics.flatMap(({ id, networkId }) => {
    const name = networks[networkId] ?? networkId
    const mapping = mappingOf(wanted, name) ?? mappingOf(config, name)
    if (mapping !== undefined) return [{ id, networkId: mapping.networkId }]
    if (!isFromOtherSite(config)) return []
    const message = `Choose a network of this site for the adapters on "${name}".`
    throw new ApiError('invalid_request', message, { details: { field: 'networkMappings' } })
  })
}

function ambiguousSource(backups: readonly Backup[]): ApiError {
  const named = new Map(
    backups.flatMap(({ installation }) => (installation ? [[installation.id, installation.name]] : [])),
  )
  const list = [...named].map(([id, name]) => `${name} (${id})`).join(', ')
  const message = `More than one installation has backed up a VM with this ID. Choose the source installation: ${list}.`
  return new ApiError('invalid_request', message, { details: { field: 'sourceInstallationId' } })
}

/** The backups of the source VM that come from the installation that the standby follows. */
function followedOf(config: StandbyVmConfig, held: Held | undefined, ofVm: readonly Backup[], here: Here): Backup[] {
  const { sourceInstallationId: selectedId } = config
  const equal = held && (ofVm.find(({ time }) => time === held.backupTime) ?? { ...held.source, time: held.backupTime })
  const traces = [...ofVm, ...(equal ? [equal] : [])].map(traceOf)
  const isNewChoice = selectedId !== undefined && selectedId !== held?.source?.selectedId
  const followedId = isNewChoice ? selectedId : (equal?.installation?.id ?? likelySource(traces, here))
  if (followedId === undefined && ofVm.length > 0) throw ambiguousSource(ofVm)
  const followed = followedId === undefined ? [] : ofVm.filter(isFrom(followedId, traces))
  return followed.filter(({ installation }) => selectedId === undefined || installation !== undefined)
}

/**
 * The newest intact backup of its source, and the one that its disks equal. A copy on another target has the same time.
 * Throws when it is not clear which installation it follows.
 */
export function backupsFor(
  config: StandbyVmConfig,
  state: StandbyState | undefined,
  all: readonly Backup[],
  here: Here,
) {
  const { sourceVmId, sourceInstallationId: selectedId } = config
  const ofVm = newestFirst(all.filter(({ vmId }) => vmId === sourceVmId))
  const { backupTime, source } = state?.held ?? {}
  const followed = followedOf(config, state?.held ?? undefined, ofVm, here)
  const newest = followed.find(({ verification }) => verification !== 'damaged') ?? followed[0]
  const held = ofVm.find(({ time }) => time === backupTime)
  // The installation that a user has switched to may only have older backups.
  const hasSwitched = selectedId !== undefined && selectedId !== source?.selectedId && held !== newest
  return { newest, held, isBehind: newest !== undefined && (!backupTime || newest.time > backupTime || hasSwitched) }
}

export const sourceOf = ({ installation, vmCreatedAt }: Backup, config: StandbyVmConfig): HeldSource | undefined =>
  installation && vmCreatedAt ? { installation, vmCreatedAt, selectedId: config.sourceInstallationId } : undefined

export function networksOf({ standby, state, networks }: Judged) {
  return (state?.held?.networks ?? []).map(({ id, name }) => {
    const mapping = mappingOf(standby.config, name)
    if (isFromOtherSite(standby.config)) return { from: name, networkId: mapping?.networkId ?? null }
    const found = networks.find(each => each.id === id) ?? networks.find(each => sameName(each.name, name))
    return { from: name, networkId: mapping ? mapping.networkId : (found?.id ?? null) }
  })
}

export function ageLimitText(seconds: number): string {
  if (seconds % 3600 === 0) return seconds === 3600 ? 'an hour' : `${seconds / 3600} hours`
  if (seconds % 60 === 0) return seconds === 60 ? 'a minute' : `${seconds / 60} minutes`
  return `${seconds} seconds`
}

/** The first copy of a replica may take as long as that of a backup. */
const maxLagSecondsOf = ({ standby: { config }, state }: Judged): number =>
  state?.held && config.replication ? replicaLagLimit(config) : config.maxLagHours * 3600

function isLagging(judged: Judged): boolean {
  const { standby, state, now } = judged
  return now - Date.parse(state?.held?.backupTime ?? standby.createdAt) > maxLagSecondsOf(judged) * 1000
}

export function statusOf(judged: Judged): StandbyVm['state']['status'] {
  const { enabled, replication } = judged.standby.config
  if (isAbandoned(judged)) return 'abandoned'
  if (!enabled) return 'paused'
  if (replication?.maxLagSeconds === null) return 'source-paused'
  if (isLagging(judged)) return 'lagging'
  if (judged.state?.error) return 'failed'
  return judged.state?.held ? 'ready' : 'empty'
}

/** The most urgent first. */
export function standbyProblems(judged: Judged): Problem[] {
  const { standby, state } = judged
  const { id, name, config } = standby
  const problems: Problem[] = []
  const where = { kind: 'backup', resource: standbyRef(standby), page: '/backups?tab=standby' } as const
  const add = (topic: string, severity: Problem['severity'], title: string, message: string) => {
    problems.push({ subject: `${id} ${topic}`, severity, title, message, ...where })
  }
  const status = statusOf(judged)
  // Within a cluster, the same administrators have paused the source.
  if (status === 'paused' || (status === 'source-paused' && !config.replication?.siteId)) return []
  if (status === 'abandoned') {
    const severity = config.enabled && isLagging(judged) ? 'critical' : 'warning'
    add('abandoned', severity, `Standby VM ${name} has lost its source`, abandonmentText(judged, judged.now))
  } else if (isLagging(judged)) {
    const limit = ageLimitText(maxLagSecondsOf(judged))
    const origin = config.replication ? 'replication' : 'backup job'
    const check = `Check the ${origin} of the source VM, and the tasks of this standby.`
    const advice = status === 'source-paused' ? 'Its replication is paused at the source.' : (state?.error ?? check)
    add('lag', 'critical', `Standby VM ${name} is lagging`, `It is more than ${limit} behind. ${advice}`)
  }
  if (status === 'failed') add('update', 'warning', `Standby VM ${name} could not be updated`, state?.error ?? '')
  const removed = removedDiskProblem(judged)
  if (removed !== undefined) problems.push({ ...removed, ...where })
  return problems
}
