import { ApiError } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID, inProjectOf, isSameProject, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { idFromName } from '../../core/lib/id.ts'
import { suffixedName } from '../../core/store/own.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { isAvailableIn } from '../../model/projects/sharing.rules.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { canFilter, trunkRefusal } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import type { Contents } from '../../vms/backup/contents.rules.ts'
import type { PlannedVm } from '../../vms/power/start.rules.ts'
import type { Arrival } from '../../vms/recoverable/recoverable.port.ts'
import { allNetworks } from '../recovery-plans/members.ts'
import { planKind } from '../recovery-plans/plan.kind.ts'
import { memberIdsOf } from '../recovery-plans/plan.rules.ts'
import { omittedAdapters, withReturnedAdapters } from './adapters.rules.ts'
import { readdress } from './addresses.rules.ts'
import { joinMappings } from './mappings.rules.ts'
import type { FailoverPreview, Mappings } from './mappings.schema.ts'
import type { StandbyContext } from './standby.context.ts'
import { type StoredStandby, standbyKind } from './standby.kind.ts'
import { mappingOf, sameName } from './standby.rules.ts'
import { originIn, tenancyOf } from './tenancy.rules.ts'

/** What is asked for. The mappings of a plan stand alone: those of other plans do not fill their gaps. */
export type WantedMappings = Mappings & { isOfPlan?: boolean | undefined }

const listed = (items: readonly string[]) => new Intl.ListFormat('en-GB').format(items)

/** Those of the request come first, then those of the standby, and then those of the plans that it is in. */
export async function mappingsFor({ core }: StandbyContext, { id, config }: StoredStandby, wanted: WantedMappings) {
  const plans = wanted.isOfPlan ? [] : await readKind(core.store, planKind).list()
  const ofPlans = plans.map(plan => plan.config).filter(({ groups }) => memberIdsOf(groups).includes(id))
  // An administrator of this site has chosen the backups that a standby follows.
  return { ...joinMappings([wanted, config, ...ofPlans]), byName: wanted.byName ?? !config.replication?.siteId }
}

export async function refuseTrunks({ core }: StandbyContext, { config }: PlannedVm, groupName: string | undefined) {
  if (groupName === undefined) return
  for (const { networkId } of config.nics) {
    const network = await readKind(core.store, networkKind).get(networkId)
    if (network && !canFilter(network.config.network))
      throw new ApiError('illegal_state', trunkRefusal(groupName, network.name))
  }
}

/** One mapping of a network serves the VMs of all projects, but each may only use what is shared with its own. */
async function whyNetworkWithheld(
  { core }: StandbyContext,
  sent: Contents,
  mappings: Mappings,
  projectId: string | null,
) {
  const project = await readKind(core.store, projectKind).get(projectId ?? '')
  if (project === undefined || project.id === DEFAULT_PROJECT_ID) return undefined
  for (const { networkId } of sent.config.nics) {
    const id = mappingOf(mappings, sent.networks[networkId] ?? networkId)?.networkId ?? ''
    const network =
      (await readKind(core.store, networkKind).get(id)) ?? (await readKind(core.store, overlayNetworkKind).get(id))
    if (network && !isAvailableIn(project, network))
      return `The network "${network.name}" is not shared with the project "${project.name}"`
  }
  return undefined
}

/** A replica has a suffix if another standby had the name of its source. The VM only needs it if that name is in use. */
async function nameFor({ core, vms }: StandbyContext, standby: StoredStandby, { name }: Contents, projectId: string) {
  const { replication } = standby.config
  if (!replication || standby.name !== suffixedName(name, standby.id)) return standby.name
  const isOfOtherSource = ({ name: other, config }: StoredStandby) =>
    sameName(other, name) && config.enabled && config.replication?.siteId !== replication.siteId
  const isTaken =
    [...vms.all()].some(vm => sameName(vm.name, name) && isSameProject(vm, { projectId })) ||
    (await readKind(core.store, standbyKind).list()).some(isOfOtherSource)
  return isTaken ? standby.name : name
}

function notesOn({ addresses, adapters = [], leftBehind }: FailoverPreview, droppedTags: readonly string[]): string[] {
  const notes = addresses.flatMap(({ mac, from, to, method }) => {
    if (method !== 'manual') return from === null ? [] : `Its address ${from} becomes ${to}.`
    return from === null ? `Check the address of ${mac} in the guest.` : `Change ${from} to ${to} in the guest.`
  })
  // First, because a report has only room for a part.
  notes.unshift(
    ...adapters.map(
      ({ mac, network, change }) =>
        `Its network adapter ${mac} on ${network} ${change === 'omitted' ? 'is omitted' : 'comes back'}.`,
    ),
  )
  if (droppedTags.length > 0)
    notes.push(`It loses the tags that would select security groups of the default project: ${listed(droppedTags)}.`)
  if (leftBehind.length > 0) notes.push(`These stay at the source: ${listed(leftBehind)}.`)
  return notes
}

/** What a VM with these contents becomes at this site, in a failover or a test. It changes nothing. */
export async function planArrival(
  context: StandbyContext,
  standby: StoredStandby,
  sent: Contents,
  wanted: WantedMappings,
) {
  const { core, ports } = context
  const mappings = await mappingsFor(context, standby, wanted)
  const { formerVm } = await context.standbys.get(standby)
  const { lists = [] } = formerVm ?? {}
  const siteId = standby.config.replication?.siteId
  const holdingProjectId = idFromName(`unmapped projects of ${siteId ?? 'backups'}`)
  const holdingName = `from-${siteId ? (ports.sites.find(siteId)?.name ?? 'another-site') : 'backups'}`.slice(0, 63)
  const tenancy = tenancyOf(sent, mappings, {
    projects: await readKind(core.store, projectKind).list(),
    groups: await readKind(core.store, securityGroupKind).list(),
    holdingProjectId,
    former:
      formerVm && formerVm.projectId !== holdingProjectId
        ? { projectId: projectIdOf(formerVm), groupIds: lists.map(({ id }) => id), tags: formerVm.config.tags }
        : undefined,
  })
  const { projectId, tags, groups } = tenancy
  // Within a cluster, the VM keeps its place and its addresses.
  const keepsAddresses = siteId === null
  const now = new Date().toISOString()
  const { changes, former, commands, ...readdressed } = readdress(sent, keepsAddresses ? {} : mappings, now)
  const leftBehind = formerVm || siteId === null ? [] : (originIn(sent).leftBehind ?? [])
  const omitted = omittedAdapters(sent, mappings)
  const networkNames = new Map((formerVm ? await allNetworks(context) : []).map(({ id, name }) => [id, name]))
  const { config, ...back } = withReturnedAdapters({ ...sent, ...readdressed }, formerVm?.config, networkNames, now)
  const name = await nameFor(context, standby, sent, projectId)
  const adapters = [...omitted, ...back.changes]
  const preview: FailoverPreview = { name, adapters, ...tenancy.preview, addresses: changes, leftBehind }

  const { from, projectId: mappedId } = preview.project
  const unmapped = preview.securityGroups.filter(({ isMapped }) => !isMapped).map(each => `"${each.from}"`)
  const withheld = siteId === null ? undefined : await whyNetworkWithheld(context, sent, mappings, mappedId)
  const whyDisconnected =
    unmapped.length > 0
      ? `No security group of its project here is mapped to ${listed(unmapped.slice(0, 3))}`
      : withheld
  const whyHeld = mappedId === null && `Its project "${from}" is not mapped to one of this site`
  const notes = [
    siteId && name !== sent.name && `It is named ${name} here, and ${sent.name} at its source.`,
    whyHeld && `${whyHeld}, so it is in the project ${holdingName}.`,
    whyDisconnected && `${whyDisconnected}, so its network adapters are disconnected.`,
    ...notesOn(preview, tenancy.droppedTags),
  ].filter(note => typeof note === 'string')
  // A migration has no place for mappings, and has always taken the VMs of projects.
  const gaps = [
    whyHeld && !wanted.byName && `${whyHeld}.`,
    whyDisconnected && `${whyDisconnected}, so it would start disconnected.`,
  ]

  const arrival: Arrival = {
    projectId,
    newProjectName: projectId === holdingProjectId ? holdingName : undefined,
    groupIds: groups.map(({ id }) => id),
    listings: lists.filter(({ kind }) => kind !== securityGroupKind.name),
    isDisconnected: whyDisconnected !== undefined,
    omittedMacs: omitted.map(({ mac }) => mac),
    addresses: former.length > 0 ? { former, commands } : undefined,
  }
  return {
    contents: { ...sent, projectId: inProjectOf({ projectId }).projectId, config: { ...config, tags } },
    name,
    arrival,
    mappings,
    preview,
    notes,
    /** One of the security groups that filter it here. */
    groupName: groups[0]?.name,
    /** What keeps it from being ready, though an unplanned failover goes on. */
    gap: gaps.filter(Boolean).join(' ') || undefined,
  }
}
