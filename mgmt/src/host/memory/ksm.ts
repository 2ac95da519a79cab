import type { Core } from '../../core/api/ports.ts'
import { DEFAULT_PROJECT_ID, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { isPinned, systemReserveMiB } from './budget.rules.ts'
import type { Guest, MemoryDriver } from './memory.driver.ts'
import { needsKsm } from './reclaim.rules.ts'

/**
 * Runs KSM while memory is short. The kernel merges everything that is open to it, and merged pages leak between guests,
 * so only VMs of the default project are opened (ADR 208).
 */
export function createKsm(core: Pick<Core, 'store' | 'tasks' | 'owns'>, driver: MemoryDriver) {
  const vms = readKind(core.store, vmKind)
  /** By run; undefined when it is not known. */
  let isOpen: Map<string, boolean | undefined> | undefined
  const state = { savedMiB: 0, blockedBy: [] as string[] }

  const classify = (guest: Guest, vm: Awaited<ReturnType<typeof vms.get>>) => {
    const isTrusted = vm !== undefined && projectIdOf(vm) === DEFAULT_PROJECT_ID
    const mayOpen = isTrusted && core.owns(vm) && !isPinned(vm.config) && !core.tasks.isLocked(vm.id)
    return { ...guest, name: vm?.name ?? guest.name, isTrusted, mayOpen }
  }

  /** Resolves with whether anything is left to watch or to undo. */
  async function run(isEnabled: boolean): Promise<boolean> {
    const running = await driver.guests()
    const records = new Map((await vms.list()).map(vm => [vm.id, vm]))
    const guests = running.map(guest => classify(guest, records.get(guest.id)))
    const [load, { isRunning, savedMiB }] = [await driver.load(), await driver.ksm()]
    const before = isOpen
    // An earlier process of the service may have opened the guests of the first round.
    const known = new Map(
      guests.map(({ run, isPrivate }) => [run, before?.has(run) ? before.get(run) : before && !isPrivate]),
    )
    isOpen = known
    const set = async ({ id, run }: Guest, wanted: boolean) => {
      known.set(run, undefined)
      await driver.setMergeable(id, wanted)
      known.set(run, wanted)
    }
    const open = guests.filter(({ run }) => known.get(run) !== false)
    // Closing a guest leaves its video memory and its firmware as they were at its start.
    const blockers = guests.filter(({ isPrivate, isTrusted }) => !isPrivate && !isTrusted)
    state.blockedBy = isEnabled ? blockers.map(({ name }) => name).sort() : []
    // The kernel only corrects its count while it scans.
    state.savedMiB = open.length > 0 ? savedMiB : 0

    const exposed = open.filter(({ isTrusted }) => !isTrusted)
    const mayRun = isEnabled && blockers.length === 0 && exposed.length === 0 && needsKsm(load, isRunning)
    if (mayRun !== isRunning) await driver.runKsm(mayRun)
    // Separating pages takes memory, so after KSM is disabled that waits until the host has enough.
    const mayUndo = !isEnabled && load.availableMiB > savedMiB + systemReserveMiB(load.totalMiB)
    const failures: unknown[] = []
    for (const guest of mayUndo ? open : exposed) await set(guest, false).catch(error => failures.push(error))
    for (const guest of guests.filter(({ run, mayOpen }) => mayRun && mayOpen && known.get(run) !== true))
      await set(guest, true).catch(error => failures.push(error))
    if (failures.length > 0) throw failures[0]
    return isEnabled || open.length > 0
  }

  return { run, state }
}
