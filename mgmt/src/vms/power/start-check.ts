import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { whyHostCannotRun } from '../../model/hardware/presets.rules.ts'
import { StorageNotReady } from '../../storage/not-ready.rules.ts'
import { CHANGING_NETWORK, POOL_HOLD_LEVEL, poolHoldRecord } from '../../storage/pools/pool-hold.kind.ts'
import { overMemoryLimit } from '../context/memory-claims.ts'
import { AWAITING_REPAIR, NOT_IMPORTED, NOT_REPAIRED, STREAMING, startLockOf } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { IS_TEMPLATE, START_LOCKS } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { memoryOfAll, type PlannedVm, type StartReason, whyNoMemoryForTests, whyTooLarge } from './start.rules.ts'

/** All refusals of a start. `startVm` runs the same checks as the dry run. */

export type StartCheckContext = VmBasics & Pick<VmContext, 'checks' | 'virtualisation' | 'whyNotHere' | 'memory'>

export interface StartQuestion {
  /** `failover` asks only for what would follow the VM to any other host, and reads nothing. */
  reason: StartReason | 'failover'
  /**
   * The VMs that the same batch starts first. If they exceed a memory budget that is not enforced, the error has
   * `details.isOvercommitted`: each start would succeed, but the kernel would end guests that use their memory.
   */
  earlier?: readonly PlannedVm[]
}

type Check = (context: StartCheckContext, vm: PlannedVm, question: Required<StartQuestion>) => void | Promise<void>

function refuse(reason: string | false | undefined, details?: Record<string, unknown>): void {
  if (reason) throw new ApiError('illegal_state', reason, details && { details })
}

/** Throws when another host may be running the VM by now. */
export async function refuseElsewhere(context: Pick<VmContext, 'whyNotHere'>, id: string): Promise<void> {
  const elsewhere = await context.whyNotHere(id)
  refuse(elsewhere && `Not possible: ${elsewhere}`)
}

const ifStored =
  (check: (context: StartCheckContext, vm: StoredVm) => void | Promise<void>): Check =>
  (context, { id, config }) => {
    const stored = id === undefined ? undefined : context.records.find(id)
    return stored && check(context, { ...stored, config })
  }

const onHostOf = (vm: PlannedVm, others: readonly PlannedVm[]) => [
  vm,
  ...others.filter(each => each.hostId === vm.hostId),
]

/** An evacuation waits for an operation that has turned a VM off, and migrates the VM when it is back. */
export const checkMaintenance = (
  { checks }: Pick<VmContext, 'checks'>,
  vm: PlannedVm,
  reason: StartQuestion['reason'],
) => checks.host(vm.hostId, { mayBeEntering: reason === 'reboot' || reason === 'revert' })

const CHECKS = {
  template: (_, vm) => refuse(vm.config.template && IS_TEMPLATE),
  siteLock: ifStored(({ core }, { id }) => {
    const lock = startLockOf(core, id)
    refuse(lock && START_LOCKS[lock])
  }),
  streaming: ifStored(({ core }, { id }) => refuse(core.tasks.hasHold(id, STREAMING) && NOT_IMPORTED)),
  // The repair would discard what the guest writes until then.
  repair: ifStored(({ core, tools }, { id }) =>
    refuse((core.tasks.hasHold(id, AWAITING_REPAIR) || tools.hasUnfinishedSnapshot(id)) && NOT_REPAIRED),
  ),
  owner: ifStored((context, { id }) => refuseElsewhere(context, id)),
  maintenance: (context, vm, { reason }) => checkMaintenance(context, vm, reason),
  async host({ checks, driver, virtualisation }, { config, hostId }) {
    refuse(whyHostCannotRun(config, virtualisation(hostId)))
    checks.cpuLayout(config, hostId)
    refuse(whyTooLarge(config, (await driver.hostMemory()).totalMiB))
    await driver.checkPciDevices(config.pciDevices ?? [])
  },
  async pools({ core, tools }, { config }) {
    const poolIds = config.disks.flatMap(({ volumeId }) => tools.storage.describeVolume(volumeId)?.poolId ?? [])
    for (const poolId of new Set(poolIds)) {
      // Without the record, only the host of the task knows of it.
      const isHeld =
        core.level.current() < POOL_HOLD_LEVEL
          ? core.tasks.holder(poolId)?.kind === CHANGING_NETWORK
          : ((await openRecords(core.store, poolHoldRecord).get(poolId))?.value.until ?? 0) > Date.now()
      if (isHeld)
        throw new StorageNotReady('illegal_state', 'Its pool is moving to another network. Wait for that to finish.')
    }
  },
  references: ifStored(({ tools }, vm) => tools.checkReferences(vm)),
  files: ifStored(async ({ observer, tools }, vm) => {
    // A guest has its files open, and a task may be switching them.
    if (observer.get(vm.id)?.live) return
    // Another tool may have merged and removed the newest file.
    await tools.noteFiles(vm)
    for (const { id, volumeId } of remainingDisks(vm.config)) {
      const named = observer.get(vm.id)?.hardware.disks.find(disk => disk.id === id)
      await tools.storage.refuseIncomplete(volumeId, named)
      tools.refuseFrozen(volumeId, (await tools.storage.volumeForVm(volumeId)).path)
    }
  }),
  reservations: ({ tools }, vm, { earlier }) => tools.gate.checkReservations(vm, earlier),
  admission: ({ tools }, vm, { earlier }) => tools.gate.checkAdmission(vm, earlier),
  async freeMemory({ driver, memory }, vm, { earlier }) {
    const neededMiB = memoryOfAll(onHostOf(vm, earlier)) + memory.unusedByTestsMiB()
    refuse(whyNoMemoryForTests(neededMiB, (await driver.hostMemory()).availableMiB))
  },
  async budget({ memory }, vm, { earlier, reason }) {
    const verdict = await memory.judge(vm, earlier)
    if (verdict?.isRefused) throw overMemoryLimit(verdict)
    // Tests have just been judged by the memory that is really free.
    refuse(reason !== 'test' && onHostOf(vm, earlier).length > 1 && verdict?.message, { isOvercommitted: true })
  },
} satisfies Record<string, Check>

type StartCheck = keyof typeof CHECKS

const ON_ANY_HOST = ['template', 'siteLock', 'streaming'] as const
const ON_ITS_HOST = [...ON_ANY_HOST, 'owner', 'maintenance', 'host', 'pools', 'files', 'references'] as const

/** Only users are subject to admission control; see `docs/failover-capacity.md`. */
const BY_REASON: Record<StartQuestion['reason'], readonly StartCheck[]> = {
  user: ['repair', ...ON_ITS_HOST, 'admission', 'budget'],
  automatic: ['repair', ...ON_ITS_HOST, 'budget'],
  reboot: ['repair', ...ON_ITS_HOST],
  revert: [...ON_ITS_HOST, 'budget'],
  test: ['freeMemory', 'maintenance', 'host', 'reservations', 'budget'],
  failover: ON_ANY_HOST,
}

/**
 * The dry run of a start, on the host of the VM: throws what the start would. It ignores the power state and the lock,
 * so it can be asked about a VM that is running.
 */
export async function checkStart(
  context: StartCheckContext,
  vm: PlannedVm,
  { reason, earlier = [] }: StartQuestion,
  settled: Partial<Record<StartCheck, boolean>> = {},
): Promise<void> {
  for (const name of BY_REASON[reason]) if (!settled[name]) await CHECKS[name](context, vm, { reason, earlier })
}

/** The refusal of `checkStart`, for a status or a preview. */
export const whyNotStart = (
  context: StartCheckContext,
  vm: PlannedVm,
  question: StartQuestion,
): Promise<ApiError | undefined> =>
  checkStart(context, vm, question).then(
    () => undefined,
    error => (error instanceof ApiError ? error : Promise.reject(error)),
  )
