import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Guest, MemoryDriver } from './memory.driver.ts'
import type { MemorySettings } from './memory.schema.ts'
import { type BalloonedGuest, minimumMiB, needsBalloons, planBalloons } from './reclaim.rules.ts'

/** Inflates the balloons of guests while memory is short, and deflates them afterwards, also after a migration. */
export function createBalloons(core: Pick<Core, 'store' | 'tasks' | 'owns'>, driver: MemoryDriver) {
  const vms = readKind(core.store, vmKind)
  /** By run: what each balloon holds, and what its guest was last asked for. A guest may comply late, or after a reboot. */
  const sizes = new Map<string, { inflatedMiB: number; askedMiB: number | undefined }>()
  const state = { inflatedMiB: 0 }
  const isEmpty = ({ run }: Guest) => sizes.get(run)?.inflatedMiB === 0 && sizes.get(run)?.askedMiB === 0

  const read = async ({ id, run }: Guest, { ballooning, limitPercent }: MemorySettings) => {
    const vm = await vms.get(id)
    // A migration or a snapshot has the monitor for itself.
    if (vm !== undefined && (!core.owns(vm) || core.tasks.isLocked(id))) return undefined
    const balloon = vm && (await driver.balloon(id))
    sizes.set(run, { inflatedMiB: balloon?.inflatedMiB ?? 0, askedMiB: balloon ? sizes.get(run)?.askedMiB : 0 })
    if (vm === undefined || balloon === undefined) return undefined
    const { memoryMiB } = balloon
    const least = ballooning ? minimumMiB({ ...vm.config, memoryMiB }, limitPercent) : memoryMiB
    return { ...balloon, id, run, minimumMiB: least }
  }

  /** Resolves with whether anything is left to watch or to undo. */
  async function run(settings: MemorySettings): Promise<boolean> {
    const [guests, load] = [await driver.guests(), await driver.load()]
    const runs = new Set(guests.map(({ run }) => run))
    for (const run of sizes.keys()) if (!runs.has(run)) sizes.delete(run)
    const isShort = settings.ballooning && needsBalloons(load)
    const failures: unknown[] = []
    const found: (BalloonedGuest & Pick<Guest, 'id' | 'run'>)[] = []
    for (const guest of guests.filter(each => isShort || !isEmpty(each))) {
      const balloon = await read(guest, settings).catch(error => void failures.push(error))
      if (balloon !== undefined) found.push(balloon)
    }
    const planned = planBalloons(load, found)
    for (const [at, { id, run, inflatedMiB }] of found.entries()) {
      const askedMiB = planned[at] ?? 0
      if (askedMiB === sizes.get(run)?.askedMiB) continue
      await driver.setBalloon(id, askedMiB).then(
        () => sizes.set(run, { inflatedMiB, askedMiB }),
        error => failures.push(error),
      )
    }
    state.inflatedMiB = [...sizes.values()].reduce((sum, { inflatedMiB }) => sum + inflatedMiB, 0)
    if (failures.length > 0) throw failures[0]
    return settings.ballooning || !guests.every(isEmpty)
  }

  return { run, state }
}
