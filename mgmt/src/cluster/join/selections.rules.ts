import { jobKind } from '../../backups/backup.kind.ts'
import { selectVms } from '../../backups/jobs/selection.rules.ts'
import { DEFAULT_PROJECT_ID, type InProject, isSameProject } from '../../core/api/project-id.ts'
import type { Kind } from '../../core/kinds/declarations.ts'
import { configOf, headerOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import { VmScheduleConfig } from '../../model/schedules/vm-schedule.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { isMandatoryFor } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import type { JoinInventory } from './join.schema.ts'

/**
 * A tag means something else on each side of a join. So what selects VMs by tag, or all of them, keeps the VMs that it
 * had. Folders and projects need nothing, because each side has its own, apart from the default project.
 */

const nameOf = ({ value }: RawRecord) => headerOf(value)?.name ?? ''
const read = <C>(kind: Kind<C>, record: RawRecord) =>
  record.kind === kind.name ? configOf(kind, record.value) : undefined

export function withConfig(record: RawRecord, change: object): RawRecord {
  const value = record.value as { config?: object }
  return { ...record, value: { ...value, config: { ...value.config, ...change } } }
}

/** The schedules of a cluster that would act on the VMs of a joining host. */
export const schedulesIn = (records: readonly RawRecord[]): NonNullable<JoinInventory['schedules']> =>
  records.flatMap(record => {
    const { tags = [], excludedVmIds = [] } = read(vmScheduleKind, record) ?? {}
    return tags.length === 0 ? [] : { id: record.id, name: nameOf(record), tags, excludedVmIds }
  })

export interface Selections {
  /** The records of the host that change, by the ones that they replace. */
  pinned: Map<RawRecord, RawRecord>
  /** The new `excludedVmIds` of the cluster's schedules, by their ids. */
  exclusions: Map<string, string[]>
  changes: string[]
  obstacles: string[]
}

/** `isKnown`: the cluster has this record too, and keeps its own version. */
export function planSelections(
  inventory: JoinInventory,
  records: readonly RawRecord[],
  isKnown: (record: RawRecord) => boolean,
): Selections {
  const plan: Selections = { pinned: new Map(), exclusions: new Map(), changes: [], obstacles: [] }
  const vms = records.flatMap(record => {
    const config = read(vmKind, record)
    return config
      ? { id: record.id, name: nameOf(record), projectId: (record.value as InProject).projectId, config }
      : []
  })
  const matching = (by: { tags: string[]; allVms?: boolean; excludedVmIds?: string[] }, among = vms) =>
    selectVms({ allVms: false, excludedVmIds: [], ...by, vmIds: [], folderIds: [] }, among, [])
  const change = <C>(kind: Kind<C>, record: RawRecord, config: object, text: string) => {
    const [next, title] = [withConfig(record, config), `The ${kind.noun} "${nameOf(record)}"`]
    if (read(kind, next) === undefined)
      plan.obstacles.push(`${title} has too many VMs to list them. Select a folder there.`)
    plan.pinned.set(record, next)
    plan.changes.push(`${title} ${text}.`)
  }
  const pin = <C extends { vmIds: string[]; tags: string[]; allVms?: boolean }>(
    kind: Kind<C>,
    record: RawRecord,
    among = vms,
  ) => {
    const config = read(kind, record)
    if (config === undefined || (config.tags.length === 0 && !config.allVms)) return
    const vmIds = [...new Set([...config.vmIds, ...matching(config, among).map(({ id }) => id)])]
    const former = config.allVms ? 'all VMs' : `the tags ${config.tags.join(', ')}`
    const text = `keeps its current VMs: it lists them instead of selecting ${former}`
    change(kind, record, { vmIds, tags: [], ...(config.allVms && { allVms: false }) }, text)
  }

  const brought = records.filter(record => !isKnown(record))
  const projectIds = brought
    .filter(({ kind, id }) => kind === 'projects' && id !== DEFAULT_PROJECT_ID)
    .map(({ id }) => id)
  const clusterHasVms = inventory.names.some(name => name.startsWith(`${vmKind.name}/`))
  for (const record of brought) {
    pin(vmScheduleKind, record)
    pin(jobKind, record)
    if (record.kind === 'alert-rules')
      plan.changes.push(`The alert rule "${nameOf(record)}" is removed. The rules of the cluster apply.`)
    const { mandatory } = read(securityGroupKind, record) ?? {}
    const project = record.value as InProject
    if (mandatory === undefined) {
      if (!projectIds.includes(project.projectId ?? ''))
        pin(
          securityGroupKind,
          record,
          vms.filter(vm => isSameProject(vm, project)),
        )
    } else if (clusterHasVms && isMandatoryFor(mandatory, {})) {
      // A mandatory group cannot list VMs.
      plan.obstacles.push(
        `The mandatory security group "${nameOf(record)}" would also filter the VMs of the cluster. Remove the project "default" from it, and add that again after the join if you want this.`,
      )
    } else if (mandatory.scope === 'all-except') {
      const own = [DEFAULT_PROJECT_ID, ...projectIds].filter(projectId => isMandatoryFor(mandatory, { projectId }))
      const text = 'keeps its current projects: it lists them instead of applying to all'
      change(securityGroupKind, record, { mandatory: { scope: 'only', projectIds: own } }, text)
    }
  }

  for (const { id, name, ...selection } of inventory.schedules ?? []) {
    const caught = matching(selection)
    if (caught.length === 0) continue
    const names = caught.map(vm => `"${vm.name}"`).join(', ')
    const excludedVmIds = [...selection.excludedVmIds, ...caught.map(vm => vm.id)]
    if (!VmScheduleConfig.shape.excludedVmIds.safeParse(excludedVmIds).success)
      plan.obstacles.push(`The cluster's schedule "${name}" cannot exclude so many VMs. Change their tags.`)
    plan.exclusions.set(id, excludedVmIds)
    plan.changes.push(`The cluster's schedule "${name}" excludes these VMs, although they have its tag: ${names}.`)
  }
  return plan
}
