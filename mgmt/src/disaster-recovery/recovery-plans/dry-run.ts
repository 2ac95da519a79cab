import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { sumOf } from '../../core/quotas/quota.rules.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import type { PlannedVm } from '../../vms/power/start.rules.ts'
import { planArrival, type WantedMappings } from '../standby/arrival.ts'
import { FailoverPreview } from '../standby/mappings.schema.ts'
import { planHandover, replacedVmOf } from '../standby/replace.ts'
import type { StoredStandby } from '../standby/standby.kind.ts'
import { planFailover } from '../standby/start.ts'
import { failoverWith } from './host-steps.ts'
import { findStandby } from './members.ts'
import { mappingFields } from './operations.ts'
import { type PlanContext, reasonOf, withinCluster } from './plan.context.ts'
import { MAX_PLAN_VMS } from './plan.schema.ts'

/**
 * The dry run of a failover, which is all that Ready means (adr/0199). Each host plans and checks its VMs with the code that
 * would create and start them, and the caller adds up what they would take of the whole site.
 */

const Verdict = z.object({
  problem: z.string().optional(),
  preview: FailoverPreview.optional(),
  claims: z
    .object({
      projectId: Id,
      amounts: z.record(z.string(), z.number()),
      /** What only one VM can have. */
      unique: z.array(z.object({ key: z.string(), words: z.string() })),
    })
    .optional(),
})
type Verdict = z.infer<typeof Verdict>
export type Readiness = Omit<Verdict, 'claims'>

const DRY_RUN = {
  name: 'recovery.dry-run',
  request: z.object({
    standbyIds: z.array(Id).max(MAX_PLAN_VMS),
    ...mappingFields,
    /** A host of 0.2.0 omits it, and refuses a preview with the details. */
    withDetails: z.boolean().optional(),
  }),
  response: z.object({ verdicts: z.array(Verdict) }),
}
type Wanted = Omit<z.infer<typeof DRY_RUN.request>, 'standbyIds' | 'withDetails'>

const TIMEOUT_MS = 60_000

const isTested = ({ core }: PlanContext, id: string) => core.tasks.holder(id)?.kind === 'standby-vm.test'

/** Throws what creating the VM would. */
async function planVm(context: PlanContext, standby: StoredStandby, wanted: WantedMappings) {
  const replaced = replacedVmOf(context, standby)
  const request = failoverWith(wanted)
  if (replaced) return { ...(await planHandover(context, standby, replaced, request)), claims: undefined }
  const planned = await planFailover(context, standby, request, { isMember: false })
  const { vm, id, amounts, preview } = planned
  const unique = [{ key: vm.config.biosUuid ?? id, words: 'the same identity' }]
  // Adapters may share a declared address.
  for (const { mac, to } of preview.addresses.filter(({ method }) => method === 'cloud-init'))
    unique.push({ key: `${vm.config.nics.find(nic => nic.mac === mac)?.networkId} ${to}`, words: `the address ${to}` })
  // A test VM already counts against the quota, and ends when the failover begins.
  const claims = { projectId: projectIdOf(vm), amounts: isTested(context, standby.id) ? {} : { ...amounts }, unique }
  return { ...planned, claims }
}

async function judgeOwn(context: PlanContext, standbyIds: readonly string[], wanted: Wanted): Promise<Verdict[]> {
  const { ports, vms } = context
  const earlier: PlannedVm[] = []
  const hasTests = standbyIds.some(id => isTested(context, id))
  const judge = async (id: string, verdict: Verdict) => {
    const standby = await findStandby(context, id)
    if (standby === undefined) throw new ApiError('not_found', 'Its standby VM has been deleted.')
    const point = await ports.replicas.points.choose(standby, wanted)
    const { preview, gap } = await planArrival(context, standby, parseContents(point.held.contents), wanted)
    verdict.preview = { ...preview, ...(point.losesPoints && { losesPoints: true }) }
    const { vm, held, claims } = await planVm(context, standby, wanted)
    for (const { volumeId } of held.disks) await ports.storage.refuseIncomplete(volumeId, undefined)
    await vms.copies.checkStart(vm, earlier).catch(error => {
      // The test VMs are in the way of their own successors.
      const { isOvercommitted, exceedsMemoryLimit } = (error instanceof ApiError && error.details) || {}
      if (!(hasTests && (isOvercommitted || exceedsMemoryLimit))) throw error
    })
    earlier.push(vm)
    Object.assign(verdict, { claims, problem: gap })
  }
  const verdicts: Verdict[] = []
  for (const id of standbyIds) {
    const verdict: Verdict = {}
    await judge(id, verdict).catch(error => Object.assign(verdict, { problem: reasonOf(context, error) }))
    verdicts.push(verdict)
  }
  return verdicts
}

function withoutDetails(verdict: Verdict): Verdict {
  if (verdict.preview === undefined) return verdict
  const { name: _name, adapters: _adapters, losesPoints: _losesPoints, ...preview } = verdict.preview
  return { ...verdict, preview }
}

export function serveDryRuns(context: PlanContext): void {
  const handler = async ({ standbyIds, withDetails, ...wanted }: z.infer<typeof DRY_RUN.request>) => {
    await context.vms.whenRecovered()
    const verdicts = await judgeOwn(context, standbyIds, wanted)
    return { verdicts: withDetails ? verdicts : verdicts.map(withoutDetails) }
  }
  context.sites.handle(DRY_RUN, withinCluster(handler))
}

async function askHost(context: PlanContext, hostId: string, ids: string[], wanted: Wanted, signal: AbortSignal) {
  const options = { hostId, signal, timeoutMs: TIMEOUT_MS }
  try {
    return (await context.sites.call(null, DRY_RUN, { ...wanted, standbyIds: ids, withDetails: true }, options))
      .verdicts
  } catch (error) {
    signal.throwIfAborted()
    return ids.map((): Verdict => ({ problem: reasonOf(context, error) }))
  }
}

/** By the ids of the standby VMs, which are given in the order of their starts. */
export async function dryRun(
  context: PlanContext,
  standbys: readonly { id: string; name: string; hostId: string | null }[],
  wanted: Wanted,
  signal: AbortSignal,
): Promise<Map<string, Readiness>> {
  const verdicts = new Map<string, Verdict | undefined>()
  const hosts = [...Map.groupBy(standbys, ({ hostId }) => hostId ?? context.core.hostId)].map(async ([hostId, own]) => {
    const ids = own.map(({ id }) => id)
    const found = await askHost(context, hostId, ids, wanted, signal)
    for (const [at, id] of ids.entries()) verdicts.set(id, found[at])
  })
  await Promise.all(hosts)

  const totals = new Map<string, ReturnType<typeof sumOf>>()
  const owners = new Map<string, string>()
  const claim = async (name: string, { projectId, amounts, unique }: NonNullable<Verdict['claims']>) => {
    const taken = unique.find(({ key }) => owners.has(key))
    if (taken) throw new ApiError('in_use', `"${owners.get(taken.key)}" in this plan gets ${taken.words}.`)
    const total = sumOf([totals.get(projectId) ?? {}, amounts])
    await checkQuota(context.core.store, { projectId }, total)
    totals.set(projectId, total)
    for (const { key } of unique) owners.set(key, name)
  }
  const results = new Map<string, Readiness>()
  for (const { id, name } of standbys) {
    const { claims, ...result } = verdicts.get(id) ?? {}
    if (claims) await claim(name, claims).catch(error => Object.assign(result, { problem: reasonOf(context, error) }))
    results.set(id, result)
  }
  return results
}
