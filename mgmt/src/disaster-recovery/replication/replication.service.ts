import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { type CreateBody, createResourceService } from '../../core/kinds/resource.service.ts'
import { newId } from '../../core/lib/id.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { SiteCaller } from '../../sites/sites.port.ts'
import { CYCLE_TIMEOUT_MS, DETACH, LIST_TARGETS, RUN_CYCLE } from './protocol.rules.ts'
import type { ReplicationContext } from './replication.context.ts'
import { replicationKind, type StoredReplication } from './replication.kind.ts'
import type { ReplicationPort } from './replication.port.ts'
import { replicationProblems, replicationRef, viewOf } from './replication.rules.ts'
import { type ReplicationConfig, ReplicationCreate } from './replication.schema.ts'
import { attach, idToAdopt, targetOf } from './source/attach.ts'
import type { Scheduler } from './source/scheduler.ts'

export type ReplicationService = ReturnType<typeof createReplicationService>

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** The replications of this site's VMs. Any host serves them. */
export function createReplicationService(context: ReplicationContext, { cycleNow }: Scheduler) {
  const { core, progress, ports } = context
  const view = async (replication: StoredReplication) =>
    viewOf(replication, await progress.get(replication.id), {
      vmHostId: context.vms.find(replication.config.vmId)?.hostId,
      now: Date.now(),
    })
  const findOfVm = async (vmId: string): Promise<StoredReplication | undefined> =>
    (await store.list()).find(({ config }) => config.vmId === vmId)

  const resources = createResourceService(core, replicationKind, {
    async check({ config }, before): Promise<undefined> {
      if (config.maxLagSeconds !== null && config.maxLagSeconds < 2 * config.intervalSeconds)
        throw invalid('Allow at least two intervals before a replica raises an alert.', 'maxLagSeconds')
      const other = before === undefined && (await findOfVm(config.vmId))
      if (other) throw invalid(`This VM already has the replication "${other.name}". Delete that first.`, 'vmId')
    },
    view: all => Promise.all(all.map(view)),
  })
  const { store } = resources

  const remove: ReplicationPort['remove'] = async (id, { keepsStandby = false } = {}) => {
    const replication = await store.get(id)
    if (replication === undefined) return
    await store.delete(id)
    if (keepsStandby) return
    await ports.sites
      .call(replication.config.siteId, DETACH, { id })
      .catch(err =>
        core.log.info({ err, replication: replication.name }, 'the target has not heard of a deleted replication'),
      )
  }

  const createAndAttach = async ({ name, ...config }: CreateBody<ReplicationConfig>, seedVmId: string | null) => {
    const adoptedId = seedVmId === null ? await idToAdopt(context, config) : undefined
    const id = adoptedId ?? newId()
    // A seed and an adopted standby have their pools already.
    const target = (seedVmId ?? adoptedId) === undefined ? await targetOf(context, config) : {}
    let replication: StoredReplication | undefined
    try {
      // The former replication with an adopted id may have left its progress.
      if (seedVmId !== null || adoptedId !== undefined) await progress.begin(id, seedVmId)
      replication = await store.create({ id, name, config })
      await attach(context, { ...replication, config: { ...config, ...target } })
      return replication
    } catch (error) {
      // Without a response, the standby may have taken the disks of its seed. The next cycle asks again.
      if (seedVmId !== null && error instanceof ApiError && error.code === 'unavailable') throw error
      // On another host, a second request may have adopted the same standby.
      if (replication === undefined && adoptedId !== undefined && (await store.has(id))) throw error
      await remove(id, { keepsStandby: seedVmId !== null })
      await progress.forget(id)
      throw error
    }
  }
  const inTurn = inTurnsByKey()
  const create: typeof createAndAttach = (body, seedVmId) => inTurn(body.vmId, () => createAndAttach(body, seedVmId))

  const requireOfCaller = async (id: string, { siteId }: SiteCaller) => {
    const replication = await store.get(id)
    if (replication && (siteId === null || siteId === replication.config.siteId)) return replication
    throw notFound('replication', id)
  }
  ports.sites.handle(
    RUN_CYCLE,
    async ({ id }, caller) => {
      await requireOfCaller(id, caller)
      await cycleNow(id, { signal: caller.signal })
      return {}
    },
    { hostOf: async ({ id }, caller) => context.vms.require((await requireOfCaller(id, caller)).config.vmId).hostId },
  )

  const port: ReplicationPort = {
    cycleNow,
    remove,
    async ofVm(vmId) {
      const replication = await findOfVm(vmId)
      return replication && (await view(replication))
    },
    create: async ({ seedVmId = null, ...config }) =>
      await withFreeName(context.vms.require(config.vmId).name, config.vmId, async name =>
        view(await create(ReplicationCreate.parse({ ...config, name }), seedVmId)),
      ),
  }

  return {
    ...port,
    resources: { ...resources, create: body => create(body, null) } satisfies typeof resources,
    problems: async () => (await resources.view(await store.list())).flatMap(replicationProblems),
    targets: (siteId: string | null) => ports.sites.call(siteId, LIST_TARGETS, { withEncryption: true }),

    async run(id: string, by: Requestor) {
      const replication = await store.require(id)
      const spec = { kind: 'replication.run', title: `Replicate ${replication.name}`, cancellable: true }
      return await core.tasks.start(
        { ...spec, targets: [replicationRef(replication)], requestor: by.name },
        async task => {
          // Within a cluster, its standby has the same id, and so the same lock.
          task.unlock()
          if (context.vms.own(replication.config.vmId)) await cycleNow(id, task)
          else await ports.sites.call(null, RUN_CYCLE, { id }, { signal: task.signal, timeoutMs: CYCLE_TIMEOUT_MS })
        },
      )
    },
  }
}
