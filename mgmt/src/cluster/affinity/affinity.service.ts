import { ApiError, notFound } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Vm } from '../../vms/vm.schema.ts'
import { concerns, problemsOf } from './affinity.rules.ts'
import {
  type PlacementRule,
  RULE_LIMITS,
  type RuleConfig,
  type RuleCreate,
  type RuleUpdate,
} from './affinity.schema.ts'
import { locatedVms, ruleStore, type StoredRule } from './affinity.store.ts'

export interface RuleWithRevision {
  rule: PlacementRule
  revision: number
}

/** Placement rules of the cluster. Any host may change them. */
export interface AffinityService {
  list(): Promise<PlacementRule[]>
  /** Throws `not_found`. */
  get(id: string): Promise<RuleWithRevision>
  /** Throws `invalid_request`, `name_taken`, `illegal_state`. */
  create(wanted: RuleCreate): Promise<RuleWithRevision>
  /** Changes the rule that the client has seen, at `revision`. Throws `etag_mismatch` and what `create` does. */
  update(id: string, change: RuleUpdate, revision: number): Promise<RuleWithRevision>
  remove(id: string, revision: number): Promise<void>
}

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

export function createAffinityService(
  core: Pick<Core, 'store'>,
  cluster: Pick<MemberPort, 'hostIds' | 'hostName'> & { vms(): Promise<Vm[]> },
): AffinityService {
  const store = ruleStore(core.store)

  const viewAll = async (shown: readonly StoredRule[], all: readonly StoredRule[]): Promise<PlacementRule[]> => {
    const vms = await locatedVms(core.store, await cluster.vms())
    const hosts = new Map(cluster.hostIds().map(id => [id, cluster.hostName(id)]))
    return shown.map(({ revision: _, ...rule }) => {
      const own = vms.filter(vm => concerns({ config: { ...rule.config, enabled: true } }, vm))
      return { ...rule, state: { vms: own.length, problems: problemsOf(rule, all, vms, hosts) } }
    })
  }
  const view = async (stored: StoredRule): Promise<RuleWithRevision> => {
    const [rule] = await viewAll([stored], await store.list())
    if (rule === undefined) throw notFound('affinity rule', stored.id)
    return { rule, revision: stored.revision }
  }
  const require = async (id: string, revision?: number) => {
    const rule = (await store.list()).find(each => each.id === id)
    if (rule === undefined) throw notFound('affinity rule', id)
    if (revision !== undefined && rule.revision !== revision)
      throw new ApiError('etag_mismatch', 'This rule was changed by someone else. Reload it and try again.')
    return rule
  }
  /** `known` are VMs and hosts that the rule has already; they may be gone by now. */
  const check = async ({ type, vmIds, tags, hostIds }: RuleConfig, known?: RuleConfig) => {
    const members = cluster.hostIds()
    if (members.length < 2) throw new ApiError('illegal_state', 'Affinity rules require a cluster. Add a host first.')
    if (vmIds.length + tags.length === 0) throw invalid('Choose virtual machines or tags.', 'vmIds')
    if (type !== 'hosts' && vmIds.length === 1 && tags.length === 0)
      throw invalid('Choose at least two virtual machines, or a tag.', 'vmIds')
    if (type === 'hosts' && hostIds.length === 0) throw invalid('Choose at least one host.', 'hostIds')
    if (type !== 'hosts' && hostIds.length > 0) throw invalid('Only a rule of the type "hosts" has hosts.', 'hostIds')
    const strange = hostIds.find(each => !known?.hostIds.includes(each) && !members.includes(each))
    if (strange !== undefined) throw invalid(`There is no host with the id ${strange}.`, 'hostIds')
    for (const vmId of vmIds)
      if (!known?.vmIds.includes(vmId) && (await core.store.get(recordKey('vms', vmId))) === undefined)
        throw invalid(`There is no virtual machine with the id ${vmId}.`, 'vmIds')
  }
  const checkName = (name: string, others: readonly StoredRule[]) => {
    if (others.some(other => other.name.toLowerCase() === name.toLowerCase()))
      throw new ApiError('name_taken', `There is already a rule named "${name}". Choose another name.`, {
        details: { name },
      })
  }

  return {
    async list() {
      const all = await store.list()
      return all.length === 0 ? [] : await viewAll(all, all)
    },
    get: async id => await view(await require(id)),
    async create({ name, ...wanted }) {
      const all = await store.list()
      if (all.length >= RULE_LIMITS.rules)
        throw new ApiError(
          'illegal_state',
          `The limit of ${RULE_LIMITS.rules} rules has been reached. Delete some, or use tags.`,
        )
      await check(wanted)
      checkName(name, all)
      const now = new Date().toISOString()
      return await view(await store.put({ id: newId(), name, config: wanted, createdAt: now, updatedAt: now }, 0))
    },
    async update(id, { name, ...change }, seen) {
      const { revision, ...before } = await require(id, seen)
      const given = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined))
      const config: RuleConfig = { ...before.config, ...given }
      await check(config, before.config)
      if (name !== undefined)
        checkName(
          name,
          (await store.list()).filter(other => other.id !== id),
        )
      const next = { ...before, name: name ?? before.name, config, updatedAt: new Date().toISOString() }
      return await view(await store.put(next, revision))
    },
    remove: async (id, revision) => await store.delete(await require(id, revision)),
  }
}
