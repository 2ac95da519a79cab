import { arrivalRecord } from '../../cluster/failover/vm-failover.kind.ts'
import type { Batch, IncomingVm, MoveTo } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { hostStateOf, type Migration } from '../migration/migration.plan.ts'
import { toMove } from '../migration/migration.rules.ts'
import { migrationStore, type Recorded } from '../migration/migration.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, unchanged } from './failover.context.ts'
import type { FirmwareStates } from './firmware-states.ts'
import { predecessorsOf } from './start-order.rules.ts'

/** The new host does not yet include the VM in its capacity. */
const ARRIVING_MS = 120_000

export interface NamedHost {
  readonly id: string
  readonly name: string
}

export interface Wanted {
  failed: NamedHost
  start: boolean
  /** By default the least loaded one. */
  hostId?: string | undefined
  /** Replaces that of the VM. */
  config?: VmConfig | undefined
}

/** What decides on the new host. A preview takes the hosts in `downIds` for failed. */
type Choice = Omit<Wanted, 'failed'> & Pick<MoveTo, 'downIds'>

/** Gives the VMs of a failed host to other hosts. The caller makes sure that they are not running there. */
export interface Reassignment {
  /** Throws `illegal_state` with the reason when no host can take it. */
  targetOf(vm: StoredVm, wanted: Choice, batch: Batch): Promise<NamedHost>
  /** One commit with `steps`, on the condition that the VM is unchanged. VMs that start must come in start order. */
  reassign(vm: StoredVm, wanted: Wanted, steps: readonly Step[]): Promise<NamedHost>
}

export const incomingOf = ({ id, config }: StoredVm, hostId: string, isOn: boolean): IncomingVm => ({
  vmId: id,
  hostId,
  isOn,
  cpus: config.cpus,
  memoryMiB: config.memoryMiB,
})

export function createReassignment(context: FailoverContext, firmware: Pick<FirmwareStates, 'of'>): Reassignment {
  const { core } = context
  const migrations = migrationStore(core)
  const arrivals = openRecords(core.store, arrivalRecord)
  const arriving = new Set<{ vm: StoredVm; incoming: IncomingVm }>()
  // Each choice counts those before it.
  const inTurn = inTurns()

  /** The target of a live migration may be running the VM already, and only that host can tell. */
  const targetOfMigration = async (vm: StoredVm, { targetId, copies }: Extract<Migration, { phase: 'sending' }>) => {
    const target = (await context.placement.hostStatuses()).find(({ id }) => id === targetId)
    if (target?.state.status === 'online' && Object.keys(copies).length === 0) return target
    throw new ApiError(
      'illegal_state',
      `"${vm.name}" was being migrated to ${target?.name ?? 'another host'} when its host failed. It may be running there, so it was not restarted.`,
    )
  }

  const choose = async (vm: StoredVm, wanted: Choice, migration: Recorded | undefined, batch?: Batch) => {
    if (migration?.phase === 'sending') return await targetOfMigration(vm, migration)
    const { config = vm.config, start, hostId, downIds } = wanted
    // A VM that stays off needs no memory.
    const needs = toMove({ ...vm, config: start ? config : { ...config, memoryMiB: 0 } }, context.snapshotsOf(vm.id))
    const incoming = [...arriving].map(each => each.incoming)
    return await context.placement.otherHost(needs, { hostId, downIds }, incoming, batch)
  }

  const reassign: Reassignment['reassign'] = async (vm, wanted, steps) => {
    const { failed, start, config } = wanted
    const migration = await migrations.get(vm.id)
    const { id, name } = await choose(vm, wanted, migration)
    const next: Migration = {
      phase: 'defining',
      hostId: id,
      sourceName: failed.name,
      // The record of a live migration has no firmware.
      hostState: { ...(await firmware.of(vm.id)), ...hostStateOf(migration) },
      start,
      afterFailure: true,
    }
    const earlier = [...arriving].flatMap(each => (each.incoming.isOn && each.vm.hostId === failed.id ? each.vm : []))
    await migrations.handOver({
      vm,
      config,
      snapshots: context.snapshotsOf(vm.id),
      next,
      revision: migration?.revision ?? 0,
      conditions: [unchanged(context, vm), arrivals.putting(vm.id, { after: predecessorsOf(vm, earlier) }), ...steps],
    })
    const entry = { vm, incoming: incomingOf(vm, id, start) }
    arriving.add(entry)
    setTimeout(() => arriving.delete(entry), ARRIVING_MS).unref()
    return { id, name }
  }

  return {
    targetOf: async (vm, wanted, batch) => await choose(vm, wanted, await migrations.get(vm.id), batch),
    reassign: (...all) => inTurn(() => reassign(...all)),
  }
}
