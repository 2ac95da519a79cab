import type { Problem } from '../../alerts/problems.rules.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import { newestFirst } from '../jobs/retention.rules.ts'
import type { StandbyState, StoredStandby } from './standby.kind.ts'
import type { StandbyVm, StandbyVmConfig } from './standby.schema.ts'

const HOUR_MS = 3_600_000

type Named = { id: string; name: string }

/** A standby with what is needed to judge it. */
export interface Judged {
  standby: StoredStandby
  state: StandbyState | undefined
  /** Of this installation. */
  networks: readonly Named[]
  now: number
}

export const standbyRef = ({ id, name }: Named): ResourceRef => ({ kind: 'standby-vms', id, name })

const sameName = (a: string, b: string) => a.toLowerCase() === b.toLowerCase()

export const mappingOf = ({ networkMappings }: StandbyVmConfig, networkName: string) =>
  networkMappings.find(({ from }) => sameName(from, networkName))

/** The newest backup of its source, and the one that its disks equal. A copy on another target has the same time. */
export function backupsFor({ config }: StoredStandby, state: StandbyState | undefined, all: readonly Backup[]) {
  const own = newestFirst(all.filter(({ vmId }) => vmId === config.sourceVmId))
  const heldTime = state?.held?.backupTime
  const [newest] = own
  return {
    newest,
    held: own.find(({ time }) => time === heldTime),
    isBehind: newest !== undefined && (heldTime === undefined || newest.time > heldTime),
  }
}

export function networksOf({ standby, state, networks }: Judged) {
  return (state?.held?.networks ?? []).map(({ id, name }) => {
    const mapping = mappingOf(standby.config, name)
    const found = networks.find(each => each.id === id) ?? networks.find(each => sameName(each.name, name))
    return { from: name, networkId: mapping ? mapping.networkId : (found?.id ?? null), isMissing: !mapping && !found }
  })
}

function isLagging({ standby, state, now }: Judged): boolean {
  return now - Date.parse(state?.held?.backupTime ?? standby.createdAt) > standby.config.maxLagHours * HOUR_MS
}

export function statusOf(judged: Judged): StandbyVm['state']['status'] {
  if (!judged.standby.config.enabled) return 'paused'
  if (isLagging(judged)) return 'lagging'
  if (judged.state?.error) return 'failed'
  return judged.state?.held ? 'ready' : 'empty'
}

/** The most urgent first. */
export function standbyProblems(judged: Judged): Problem[] {
  const { standby, state } = judged
  const { id, name, config } = standby
  const problems: Problem[] = []
  const add = (topic: string, severity: Problem['severity'], title: string, message: string) => {
    const where = { resource: standbyRef(standby), page: '/backups?tab=standby' }
    problems.push({ kind: 'backup', subject: `${id} ${topic}`, severity, title, message, ...where })
  }
  const status = statusOf(judged)
  if (status === 'paused') return []
  if (status === 'lagging') {
    const hours = config.maxLagHours === 1 ? 'an hour' : `${config.maxLagHours} hours`
    const advice = state?.error ?? 'Check the backup job of the source VM, and the tasks of this standby.'
    add('lag', 'critical', `Standby VM ${name} is lagging`, `It is more than ${hours} behind. ${advice}`)
  }
  if (status === 'failed') add('update', 'warning', `Standby VM ${name} could not be updated`, state?.error ?? '')
  const missing = networksOf(judged).find(({ isMissing }) => isMissing)
  if (missing !== undefined) {
    const message = `There is no network "${missing.from}" here. Create it, or edit the standby and choose another.`
    add('network', 'warning', `Standby VM ${name} cannot fail over`, message)
  }
  return problems
}
