import { z } from 'zod'
import { ProjectConfig } from '../../access/projects/project.schema.ts'
import { PlacementRuleConfig, RuleName } from '../../cluster/affinity/affinity.schema.ts'
import { Id, Name, shownProject } from '../../core/api/common.schema.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { NetworkConfig } from '../../network/network.schema.ts'
import { SecurityGroupConfig, type SecurityRule } from '../../network/security/security-group.schema.ts'
import { type FolderNode, folderPath, withParents } from '../../vms/folders/folder.rules.ts'
import { FolderName } from '../../vms/folders/folder.schema.ts'
import { BackupJobConfig } from '../jobs/job.schema.ts'
import { selectsNothing } from '../jobs/selection.rules.ts'
import { BackupName } from '../targets/target.schema.ts'
import type { RestorableSetting } from './settings.schema.ts'

/** Which settings of a report can be created here. Nothing that exists is changed. */

type Named = InProject & { id: string; name: string }

/** What this installation has. */
export interface Present {
  projects: readonly Named[]
  folders: readonly FolderNode[]
  networks: readonly Named[]
  groups: readonly Named[]
  rules: readonly Named[]
  jobs: readonly Named[]
  hosts: readonly Named[]
  targets: readonly (Named & { config: { repositoryId: string; readOnly: boolean } })[]
  vmIds: ReadonlySet<string>
}

export type Creation = Named &
  (
    | { kind: 'projects'; config: ProjectConfig }
    | { kind: 'folders'; config: { parentId: string | null } }
    | { kind: 'networks'; config: NetworkConfig }
    | { kind: 'security-groups'; config: SecurityGroupConfig }
    | { kind: 'placement-rules'; config: PlacementRuleConfig }
    | { kind: 'backup-jobs'; config: BackupJobConfig }
  )

export interface PlannedSetting extends RestorableSetting {
  /** Of one that is missing. */
  creation?: Creation
}

type Report = Readonly<Record<string, unknown>>

const SavedProject = z.strictObject({ id: Id, name: Name, config: ProjectConfig })
const SavedFolder = z.strictObject({ id: Id, name: FolderName, ...shownProject, parentId: Id.nullable() })
const SavedNetwork = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: z.strictObject({ network: NetworkConfig, builtIn: z.boolean() }),
})
const SavedGroup = z.strictObject({ id: Id, name: Name, ...shownProject, config: SecurityGroupConfig })
const SavedRule = z.strictObject({ id: Id, name: RuleName, config: PlacementRuleConfig })
const SavedJob = z.strictObject({ id: Id, name: BackupName, config: BackupJobConfig })
const SavedTarget = z.object({ id: Id, name: z.string(), state: z.object({ repositoryId: z.string() }) })
const SavedName = z.object({ id: Id, name: z.string(), ...shownProject })

const UNREADABLE = 'This version cannot read it. Update the host.'

const entriesOf = (report: Report, topic: string): unknown[] => (Array.isArray(report[topic]) ? report[topic] : [])
const readable = <T>(report: Report, topic: string, schema: z.ZodType<T>): T[] =>
  entriesOf(report, topic).flatMap(entry => tryParseStored(schema, entry) ?? [])

const sameName = (a: Named, b: Named) => a.name.toLowerCase() === b.name.toLowerCase() && isSameProject(a, b)
const findIn = <T extends Named>(all: readonly T[], saved: Named) =>
  all.find(({ id }) => id === saved.id) ?? all.find(each => sameName(each, saved))

const missing = (creation: Creation, ...notes: (string | false)[]): PlannedSetting => {
  const { id, kind, name } = creation
  return { id, kind, name, status: 'missing', note: notes.filter(Boolean).join(' ') || null, creation }
}
const blocked = (kind: Creation['kind'], { id, name }: Named, note: string): PlannedSetting => ({
  id,
  kind,
  name,
  status: 'blocked',
  note,
})

/** Plans those entries of a topic that this version can read and this installation lacks. */
function planEach<T extends Named>(
  kind: Creation['kind'],
  { entries, schema, present }: { entries: unknown[]; schema: z.ZodType<T>; present: readonly Named[] },
  plan: (saved: T) => PlannedSetting | [],
): PlannedSetting[] {
  return entries.flatMap(entry => {
    const named = SavedName.safeParse(entry).data
    if (named === undefined) return []
    if (findIn(present, named)) return { id: named.id, name: named.name, kind, status: 'present', note: null }
    const saved = tryParseStored(schema, entry)
    return saved === undefined ? blocked(kind, named, UNREADABLE) : plan(saved)
  })
}

/** It keeps its id, by which its backups find it. Another project of that name may be another customer's. */
function planProject({ id, name, config }: z.infer<typeof SavedProject>, present: Present): PlannedSetting {
  const found = findIn(present.projects, { id, name })
  if (found?.id === id) return { id, kind: 'projects', name, status: 'present', note: null }
  if (found !== undefined)
    return blocked('projects', { id, name }, 'Another project has this name. Rename that one first.')
  const unshared = { ...config, poolIds: [], networkIds: [], imageIds: [] }
  return missing(
    { kind: 'projects', id, name, config: unshared },
    'Its grants, quotas and shared resources are not restored.',
  )
}

/** Parents first. They keep their ids, so that restored VMs find them; `idHere` leads to those with the same path. */
function planFolders(report: Report, present: Present) {
  const saved = readable(report, 'folders', SavedFolder)
  const idHere = new Map<string, string>()
  const depthOf = ({ id }: Named) => withParents(saved, id).length
  const items = saved
    .toSorted((a, b) => depthOf(a) - depthOf(b))
    .map((folder): PlannedSetting => {
      const { id, name, projectId } = folder
      const parentId = idHere.get(folder.parentId ?? '') ?? null
      const found =
        present.folders.find(each => each.id === id) ??
        present.folders.find(each => each.parentId === parentId && sameName(each, folder))
      idHere.set(id, found?.id ?? id)
      const path = folderPath(saved, id)
      if (found !== undefined) return { id, kind: 'folders', name: path, status: 'present', note: null }
      return { ...missing({ kind: 'folders', id, name, projectId, config: { parentId } }), name: path }
    })
  return { items, idHere }
}

const leftOut = (count: number) =>
  count > 0 && (count === 1 ? 'A VM that is not here is left out.' : `${count} VMs that are not here are left out.`)

/** The security group that a rule names. */
export const peerGroupOf = ({ peer }: SecurityRule): string | null =>
  peer.type === 'group' ? peer.securityGroupId : null

/** Rules only allow, so leaving one out opens nothing. Leaving a member out does. */
function planGroup(
  { id, name, projectId, config }: z.infer<typeof SavedGroup>,
  saved: readonly Named[],
  present: Present,
) {
  const rules = config.rules.flatMap((rule): SecurityRule | [] => {
    if (rule.peer.type !== 'group') return rule
    const peer = saved.find(each => each.id === peerGroupOf(rule))
    return peer ? { ...rule, peer: { type: 'group', securityGroupId: (findIn(present.groups, peer) ?? peer).id } } : []
  })
  const vmIds = config.vmIds.filter(each => present.vmIds.has(each))
  const absent = leftOut(config.vmIds.length - vmIds.length)
  return missing(
    { kind: 'security-groups', id, name, projectId, config: { ...config, vmIds, rules } },
    absent && `${absent} Restore its VMs first, or add them before they start.`,
    rules.length < config.rules.length && 'Rules that name an unreadable group are left out.',
  )
}

function planRule({ id, name, config }: z.infer<typeof SavedRule>, report: Report, present: Present) {
  const refuse = (note: string) => blocked('placement-rules', { id, name }, note)
  if (present.hosts.length < 2) return refuse('Affinity rules require a cluster. Add a host first.')
  const names = readable(report, 'host-names', SavedName)
  const hostIds: string[] = []
  for (const hostId of config.hostIds) {
    const saved = names.find(each => each.id === hostId) ?? { id: hostId, name: hostId }
    const host = findIn(present.hosts, saved)
    if (host === undefined) return refuse(`There is no host named ${saved.name}.`)
    hostIds.push(host.id)
  }
  const vmIds = config.vmIds.filter(each => present.vmIds.has(each))
  if (config.tags.length === 0 && vmIds.length < (config.type === 'hosts' ? 1 : 2))
    return refuse('Restore its VMs first.')
  const creation = { kind: 'placement-rules', id, name, config: { ...config, vmIds, hostIds } } as const
  return missing(creation, leftOut(config.vmIds.length - vmIds.length))
}

function planJob(saved: z.infer<typeof SavedJob>, report: Report, present: Present, folderIds: Map<string, string>) {
  const { id, name, config } = saved
  const refuse = (note: string) => blocked('backup-jobs', saved, note)
  const targetOf = (targetId: string | null) => {
    const former = readable(report, 'backup-targets', SavedTarget).find(each => each.id === targetId)
    const same = present.targets.filter(each => each.config.repositoryId === former?.state.repositoryId)
    return { name: former?.name ?? targetId, same, writable: same.find(each => !each.config.readOnly) }
  }
  const [first, second] = [targetOf(config.backupTargetId), targetOf(config.copyBackupTargetId)]
  // If only the copy has survived, the job writes there.
  const target = first.writable ?? (first.same.length === 0 ? second.writable : undefined)
  if (target === undefined) {
    const [readOnly] = [...first.same, ...second.same]
    return refuse(readOnly ? `The target ${readOnly.name} is read-only.` : `Add its target ${first.name} first.`)
  }
  const isOnCopy = target !== first.writable
  const copy = isOnCopy ? undefined : second.writable
  const here = (ids: string[]) => ids.filter(each => present.vmIds.has(each))
  const next: BackupJobConfig = {
    ...config,
    enabled: false,
    backupTargetId: target.id,
    retention: (isOnCopy && config.copyRetention) || config.retention,
    copyBackupTargetId: copy?.id ?? null,
    copyRetention: copy ? config.copyRetention : null,
    vmIds: here(config.vmIds),
    excludedVmIds: here(config.excludedVmIds),
    folderIds: config.folderIds.flatMap(each => folderIds.get(each) ?? []),
  }
  if (selectsNothing(next)) return refuse('Restore its VMs first.')
  return missing(
    { kind: 'backup-jobs', id, name, config: next },
    'Disabled until you enable it.',
    isOnCopy && `It writes to ${target.name}, because ${first.name} is not here.`,
    !isOnCopy && config.copyBackupTargetId !== null && !copy && `It does not copy to ${second.name}.`,
    leftOut(config.vmIds.length - next.vmIds.length),
  )
}

/** In the order in which they have to be created. */
export function planSettings(report: Report, present: Present): PlannedSetting[] {
  const folders = planFolders(report, present)
  const groups = readable(report, 'security-groups', SavedGroup)
  const of = <T>(topic: string, schema: z.ZodType<T>, here: readonly Named[]) => ({
    entries: entriesOf(report, topic),
    schema,
    present: here,
  })
  return [
    ...readable(report, 'projects', SavedProject).map(project => planProject(project, present)),
    ...folders.items,
    ...planEach('networks', of('networks', SavedNetwork, present.networks), ({ id, name, projectId, config }) =>
      config.builtIn ? [] : missing({ kind: 'networks', id, name, projectId, config: config.network }),
    ),
    ...planEach('security-groups', of('security-groups', SavedGroup, present.groups), group =>
      planGroup(group, groups, present),
    ),
    ...planEach('placement-rules', of('affinity-rules', SavedRule, present.rules), rule =>
      planRule(rule, report, present),
    ),
    ...planEach('backup-jobs', of('backup-jobs', SavedJob, present.jobs), job =>
      planJob(job, report, present, folders.idHere),
    ),
  ]
}

function neededBy(creation: Creation | undefined): (string | null)[] {
  const projectId = creation?.projectId ?? null
  if (creation?.kind === 'security-groups') return [projectId, ...creation.config.rules.map(peerGroupOf)]
  if (creation?.kind === 'folders') return [projectId, creation.config.parentId]
  return creation?.kind === 'backup-jobs' ? creation.config.folderIds : [projectId]
}

/** The chosen settings, with the missing projects, folders and security groups that they refer to. */
export function withNeeded(plan: readonly PlannedSetting[], ids: readonly string[]): PlannedSetting[] {
  const needed = new Set<string | null>(ids)
  // The loop also visits what it adds.
  for (const id of needed) for (const other of neededBy(plan.find(each => each.id === id)?.creation)) needed.add(other)
  return plan.filter(({ id }) => needed.has(id))
}
