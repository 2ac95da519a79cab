import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { disksOf } from '../context/vm.disks.ts'
import { RESTORING } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import type { PowerContext } from '../vm.context.ts'
import type { VmSpec } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import type { BootSource } from './boot-once.schema.ts'
import type { StartReason } from './start.rules.ts'
import type { Vouch } from './start.schema.ts'
import { checkMaintenance, checkStart, refuseElsewhere } from './start-check.ts'

export interface Start {
  reason: StartReason
  /** A user has chosen Start. */
  isManual?: boolean
  vouch?: Vouch | undefined
  /** The memory limit applies although no user has asked for the start. It never keeps a VM off that was running. */
  isLimited?: boolean
  /** What it needs besides its disks: the NBD socket behind those that are incomplete, a file with its memory, or a device to boot from. */
  from?: { socket?: string | undefined; memoryPath?: string | undefined; source?: BootSource }
  /** The caller has just created its files and its definition. */
  isDefined?: boolean
  /** That definition, if it does not follow from the record. */
  spec?: VmSpec
}

/** How long a started VM keeps its claim on memory while the hypervisor has not reported it. */
const REPORT_MS = 10_000

/** Completes the changes that have waited for the VM to be off. */
async function finishChanges(context: PowerContext, id: string): Promise<void> {
  const { tools } = context
  await refuseElsewhere(context, id)
  await context.finishArrival(id)
  await tools.finishRemovals(id)
  for (const { volumeId } of remainingDisks(context.require(id).config)) {
    if (await tools.storage.layers.ensurePermanentName(volumeId)) tools.invalidateDefinition(id)
  }
}

async function updateDefinition(context: PowerContext, vm: StoredVm): Promise<void> {
  const isOther = context.needsDefinition(vm.id)
  // Resolved again: a disk may be in another pool by now, and its old file is deleted with everything written to it.
  const spec = await context.tools.specOf(vm)
  // The seed belongs to the definition and is not compared: it is generated again at each start.
  const hasSeed = vm.config.cloudInit !== undefined || spec.setupFiles !== undefined
  if (hasSeed || isOther || context.needsDefinition(vm.id)) await context.driver.define(spec)
}

async function startDomain(context: PowerContext, vm: StoredVm, { socket, memoryPath, source }: Start['from'] = {}) {
  const { driver } = context
  if (memoryPath !== undefined) await driver.restore(vm.id, memoryPath)
  else if (socket !== undefined) await driver.backups.startLinked(vm.id, await disksOf(context, vm), socket)
  else if (source !== undefined) await driver.bootOnce(vm.id, source)
  else await driver.act(vm.id, 'start')
}

/** Makes sure that no other host or site runs the VM too. */
async function startAsOwner(
  context: PowerContext,
  vm: StoredVm,
  { reason, from, isManual, vouch }: Start,
): Promise<void> {
  // While the earlier steps waited for storage, the host may have entered maintenance mode, or lost its lease.
  checkMaintenance(context, vm, reason)
  await refuseElsewhere(context, vm.id)
  const how = { isManual, isRestart: reason === 'reboot', isVouched: vouch !== undefined }
  await context.tools.gate.starting(vm.id, () => startDomain(context, vm, from), how)
  // A start that waited for its storage can outlast a failover. The guest is still in its firmware then.
  if ((await readKind(context.core.store, vmKind).header(vm.id))?.hostId === vm.hostId) return
  await context.driver.act(vm.id, 'stop')
  throw new ApiError('illegal_state', 'Not possible: It has failed over to another host.')
}

/** The only way to start a VM ([ADR 170](../../../../adr/0170-one-admission-one-start.md)). The caller has locked it. */
export async function startVm(context: PowerContext, id: string, start: Start): Promise<void> {
  const { core, tools, memory, observer } = context
  const { reason, from = {}, isDefined = false, isLimited = reason === 'user' } = start
  const hasExport = from.socket !== undefined
  if (start.vouch !== undefined) await tools.gate.vouch(id, start.vouch)
  if (!isDefined) await finishChanges(context, id)
  const vm = context.require(id)
  // Capacity is checked where it is claimed: below, and when a test VM is created.
  await checkStart(
    context,
    vm,
    { reason },
    { admission: true, freeMemory: true, reservations: true, budget: true, files: isDefined, streaming: hasExport },
  )
  const releaseMemory = await memory.claim(vm, { check: isLimited ? () => memory.check(vm) : undefined })
  let release: (() => void) | undefined
  try {
    if (reason === 'user') release = await tools.gate.admit(vm)
    if (!isDefined) await updateDefinition(context, vm)
    // Saved memory comes with its CPU.
    if (from.memoryPath === undefined) await tools.prepareCpu(vm, start.spec)
    if (reason === 'test') await startDomain(context, vm, from)
    else if (hasExport || !core.tasks.hasHold(id, RESTORING)) await startAsOwner(context, vm, start)
    else await tools.resumeRestore(id, socket => startAsOwner(context, vm, { ...start, from: { socket } }))
    observer.until(id, seen => Boolean(seen?.live), REPORT_MS, core.workers.signal).then(releaseMemory, releaseMemory)
    await context.awaitNetworks(id)
  } catch (error) {
    releaseMemory()
    throw error
  } finally {
    release?.()
  }
}
