import { DEFAULT_PROJECT_ID, projectIdOf } from '../../core/api/project-id.ts'
import { hasTag } from '../../model/vms/tags.rules.ts'
import { type Group, isInGroup } from '../../network/security/membership.rules.ts'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import type { Origin } from '../../vms/backup/origin.schema.ts'
import type { FailoverPreview, Mappings } from './mappings.schema.ts'
import { isNamed, sameName } from './standby.rules.ts'

/** Which project and which security groups a VM gets at this site (adr/0199). */

type Named = { id: string; name: string }

export interface Surroundings {
  projects: readonly Named[]
  groups: readonly Group[]
  /** For the VMs whose project has no mapping. Nobody is a member of it, and it has no groups for tags to select. */
  holdingProjectId: string
  /** What the VM had when it last ran here. */
  former: { projectId: string; groupIds: readonly string[]; tags: readonly string[] } | undefined
}

const DEFAULT_PROJECT = { id: DEFAULT_PROJECT_ID, name: 'default' }

/** Older backups and replicas have only the id of the project. */
export const originIn = ({ origin, projectId }: Manifest): Origin =>
  origin ?? (projectId === undefined ? {} : { project: { id: projectId, name: projectId } })

const namesakeIn = <T extends Named>(all: readonly T[], { id, name }: Named) =>
  all.find(each => each.id === id) ?? all.find(each => sameName(each.name, name))

function projectFor(source: Named, mappings: Mappings, { projects, former }: Surroundings): string | undefined {
  const choices = [
    mappings.projectMappings?.find(({ from }) => isNamed(source, from))?.projectId,
    former?.projectId,
    source === DEFAULT_PROJECT ? source.id : undefined,
    mappings.byName ? namesakeIn(projects, source)?.id : undefined,
  ]
  return choices.find(id => projects.some(project => project.id === id))
}

export function tenancyOf(manifest: Manifest, mappings: Mappings, here: Surroundings) {
  const { project: source = DEFAULT_PROJECT, securityGroups = [] } = originIn(manifest)
  const mappedId = projectFor(source, mappings, here)
  const projectId = mappedId ?? here.holdingProjectId
  const isBack = here.former?.projectId === projectId
  const isMemberWith = (tags: readonly string[]) => (group: Group) => isInGroup(group, { vmId: '', projectId, tags })
  const usable = here.groups.filter(group =>
    group.config.mandatory ? isMemberWith([])(group) : projectIdOf(group) === projectId,
  )
  // A customer has chosen these tags, so they must not select the rules of the operator.
  const isGuest = source !== DEFAULT_PROJECT && projectId === DEFAULT_PROJECT_ID
  const hadHere = (tag: string) => isBack && hasTag(here.former?.tags ?? [], tag)
  const selects = (tag: string) => usable.some(group => !group.config.mandatory && isMemberWith([tag])(group))
  const { kept: tags = [], dropped: droppedTags = [] } = Object.groupBy(manifest.config.tags, tag =>
    isGuest && selects(tag) && !hadHere(tag) ? 'dropped' : 'kept',
  )
  const automatic = usable.filter(isMemberWith(tags))

  const mapGroup = (
    group: Named & { isFromArrival?: boolean | undefined },
  ): FailoverPreview['securityGroups'][number] => {
    const chosen = mappings.securityGroupMappings?.find(
      ({ from, securityGroupId }) =>
        isNamed(group, from) && (securityGroupId === null || usable.some(({ id }) => id === securityGroupId)),
    )
    const plain = { id: group.id, name: group.name.replace(/.*:/, '') }
    const namesake = namesakeIn(mappings.byName ? usable : automatic, plain)
    const securityGroupId = chosen ? chosen.securityGroupId : (namesake?.id ?? null)
    // A VM that fails back gets the groups that it had here, in place of those that it got for them.
    const isMapped = chosen !== undefined || namesake !== undefined || (isBack && group.isFromArrival === true)
    return { from: group.name, securityGroupId, isMapped }
  }
  const mapped = securityGroups.map(mapGroup)
  const ids = [...mapped.map(each => each.securityGroupId), ...(here.former?.groupIds ?? [])]
  const groups = usable.filter(group => automatic.includes(group) || ids.includes(group.id))
  const preview = { project: { from: source.name, projectId: mappedId ?? null }, securityGroups: mapped }
  return { projectId, tags, droppedTags, groups, preview }
}
