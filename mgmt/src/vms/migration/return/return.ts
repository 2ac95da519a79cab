import { affinityRuleKind } from '../../../cluster/affinity/affinity.kind.ts'
import { withZones } from '../../../cluster/affinity/affinity.rules.ts'
import { HOST_PROBLEMS } from '../../../cluster/placement/placement.rules.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { MemberPort } from '../../../core/api/peers.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { parseStored } from '../../../core/lib/parse-stored.ts'
import { retry } from '../../../core/lib/retry.ts'
import { askPeer, runOnPeer } from '../../../core/tasks/run-on-peer.ts'
import { whenUnlocked } from '../../../core/tasks/when-unlocked.ts'
import { inStartOrder } from '../../power/vm.autostart.ts'
import type { VmContext } from '../../vm.context.ts'
import type { VmReturnPort } from '../migration.port.ts'
import { VmMoveOptions } from '../migration.schema.ts'
import { migrationSettings } from '../queue/settings.ts'
import { type Origin, originStore } from './origin.store.ts'
import { planReturn, whyNotReturn } from './return.rules.ts'

/** Without progress for this long, a host that does not respond is no longer waited for. */
const STALLED_MS = 120_000
const PAUSES = { everyMs: 500, maxEveryMs: 10_000 }
const RESPONSE_MS = 60_000

/** Other hosts learn with a delay that this one has exited maintenance mode, or is back after a restart. */
const isOutdated = (problem: string) =>
  [HOST_PROBLEMS.maintenance, HOST_PROBLEMS.offline].some(text => problem.endsWith(` ${text}.`))
const isTemporary = (error: unknown) => !(error instanceof ApiError) || error.code === 'unavailable'

/** Brings evacuated VMs back. Their current hosts run the migrations, on ordinary requests that any version serves. */
export function createReturns(
  { core, records }: Pick<VmContext, 'core' | 'records'>,
  peers: () => MemberPort,
): VmReturnPort {
  const origins = originStore(core.store)

  const evacuated = async (hostId: string) => {
    const all = await origins.ofHost(hostId)
    if (all.length === 0) return []
    const vms = inStartOrder(records.complete())
    const located = vms.map(({ id, name, hostId, projectId, config: { tags } }) => ({
      id,
      name,
      hostId,
      projectId,
      tags,
    }))
    const zones = new Map<string, string>()
    for (const id of [hostId, ...located.map(vm => vm.hostId)]) {
      const zone = core.roles.zoneOf(id)
      if (zone !== undefined) zones.set(id, zone)
    }
    const rules = (await readKind(core.store, affinityRuleKind).list()).map(rule => withZones(rule, zones))
    const reasons = whyNotReturn(hostId, all, located, rules)
    const byVm = new Map(all.map(origin => [origin.vmId, origin]))
    return vms.flatMap(vm => {
      const origin = byVm.get(vm.id)
      return origin === undefined || vm.hostId === hostId ? [] : [{ vm, origin, reason: reasons.get(vm.id) }]
    })
  }

  /** Resolves with the reason when the VM is to stay where it is. */
  const migrateBack = async (origin: Origin, signal: AbortSignal): Promise<string | undefined> => {
    const { vmId, homeId } = origin
    const hostId = records.find(vmId)?.hostId
    if (hostId === homeId) return undefined
    if (hostId === undefined) return 'It has been deleted.'
    // The VM may have been migrated while others returned.
    if (!(await origins.get(origin))?.hostIds.includes(hostId)) return 'It has been migrated since.'
    const path = `/api/v1/vms/${vmId}`
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(RESPONSE_MS)])
    const options = await askPeer(peers(), hostId, { path: `${path}/move-options`, signal: deadline })
    const plan = planReturn(origin, parseStored(VmMoveOptions, options))
    if ('stays' in plan) return plan.stays
    if ('problem' in plan) throw new ApiError(isOutdated(plan.problem) ? 'unavailable' : 'illegal_state', plan.problem)
    const reason = `${peers().hostName(homeId)} has exited maintenance mode`
    const body = { ...plan, hostId: homeId, live: true, reason }
    await runOnPeer(peers(), hostId, { path: `${path}/actions/migrate`, body }, { signal, log() {} })
    return undefined
  }

  return {
    evacuated: async hostId =>
      (await evacuated(hostId)).map(({ vm, reason = null }) => ({
        id: vm.id,
        name: vm.name,
        hostName: peers().hostName(vm.hostId),
        reason,
      })),

    async migrateBack(hostId, { signal, log, progress }, isResumed) {
      const all = await evacuated(hostId)
      const failed: string[] = []
      let done = 0
      let progressAt = performance.now()
      // After an interruption, a VM cannot be migrated until both hosts have cleaned up.
      const when = (error: unknown) => (isResumed || isTemporary(error)) && performance.now() - progressAt <= STALLED_MS
      const attempt = async (name: string, origin: Origin) => {
        try {
          const reason = await whenUnlocked(name, { signal, log }, () => migrateBack(origin, signal))
          progressAt = performance.now()
          return reason
        } catch (error) {
          // A migration that an earlier service requested may have completed in the meantime.
          if (records.find(origin.vmId)?.hostId === hostId) return undefined
          throw error
        }
      }
      const remaining = all.values()
      const work = async () => {
        for (const { vm, origin, reason } of remaining) {
          if (signal.aborted) return
          try {
            const stays = reason ?? (await retry(() => attempt(vm.name, origin), { ...PAUSES, signal, when }))
            log(stays === undefined ? `"${vm.name}" was migrated back` : `"${vm.name}" stays where it is: ${stays}`)
          } catch (error) {
            if (signal.aborted) return
            failed.push(vm.name)
            log(`"${vm.name}" was not migrated back: ${error instanceof Error ? error.message : String(error)}`)
          }
          progress(++done, all.length)
        }
      }
      // No more requests than can run at once: each is polled.
      const { maxIncoming } = (await migrationSettings(core).get()).settings
      await Promise.all(Array.from({ length: maxIncoming }, work))
      signal.throwIfAborted()
      if (failed.length === 0) return
      const which = failed.length === 1 ? `"${failed[0]}"` : `${failed.length} VMs`
      const message = `The host has exited maintenance mode, but ${which} could not be migrated back. See the log of this task.`
      throw new ApiError('illegal_state', message)
    },

    forget: hostId =>
      origins
        .forget(hostId)
        .catch(error => core.log.warn({ err: error }, 'the list of evacuated VMs cannot be cleared')),
  }
}
