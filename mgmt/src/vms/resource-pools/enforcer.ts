import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { sizeOnHost } from '../../model/resource-pools/held-size.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { demandOf } from '../../model/resource-pools/tree.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { SHARES } from '../domain-xml/options.ts'
import type { SliceDriver } from './slice.driver.ts'
import { planSlices, type Slice } from './slices.plan.ts'

/** VMs start and stop on other hosts without a change in the store. */
const REPLAN_MS = 10_000

interface Sources {
  threads(): number
  /** Of all hosts. */
  vms(): Promise<Vm[]>
}

/** Keeps the slices of this host in line with the resource pools. Without CPU limits and reservations, it has no timer. */
export function createEnforcer(
  core: Pick<Core, 'store' | 'workers' | 'log' | 'hostId'>,
  driver: SliceDriver,
  sources: Sources,
) {
  const reader = readKind(core.store, resourcePoolKind)
  const workers = core.workers.group()
  const { signal } = workers
  const applied = new Map<string, Slice>()
  let problem: string | undefined

  /** Resolves with whether the result depends on where VMs run. */
  const apply = async (): Promise<boolean> => {
    const pools = await reader.list()
    const isDivided = pools.some(({ config }) => config.cpuLimit !== null || config.cpuReservation > 0)
    // The VMs of a host that is not responding may still be using their part.
    const vms = (isDivided ? await sources.vms() : [])
      .filter(({ state }) => !['off', 'crashed', 'paused'].includes(state.power))
      .map(vm => ({
        ...demandOf(pools, vm),
        ...sizeOnHost(vm),
        hostId: vm.state.hostId,
        shares: SHARES[vm.config.cpuPriority ?? 'normal'],
      }))
    const slices = planSlices(pools, vms, { id: core.hostId, threads: sources.threads() })
    for (const slice of slices) {
      if (signal.aborted || isDeepStrictEqual(applied.get(slice.name), slice)) continue
      await driver.configure(slice)
      applied.set(slice.name, slice)
    }
    for (const name of applied.keys()) {
      if (slices.some(slice => slice.name === name)) continue
      // The slice is not stopped: that would kill the VMs that have not been restarted since they left it.
      await driver.configure({ name, weight: SHARES.normal, quotaPercent: null })
      applied.delete(name)
    }
    return isDivided
  }

  const worker = workers.add('resource-pools', {
    title: 'Applying resource pools',
    alert: false,
    async run({ again }) {
      try {
        if (await apply()) again(REPLAN_MS)
        problem = undefined
      } catch (error) {
        problem = error instanceof Error ? error.message : String(error)
        throw error
      }
    },
  })

  return {
    /** Why the last attempt failed. */
    problem: () => problem,
    start: () => reader.follow(() => worker.wake(), { signal, log: core.log }),
    close: workers.close,
  }
}
