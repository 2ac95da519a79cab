import { inTurns } from '../../core/lib/in-turn.ts'

/** The memory that test VMs have been promised. The host reports it as free until their guests touch it. */
export interface TestMemory {
  /** `check` throws to refuse. It runs for one test at a time, so that each counts those before it. */
  claim(id: string, mib: number, check: () => Promise<void>): Promise<void>
  release(id: string): void
  unusedMiB(): number
}

export function createTestMemory(residentMiB: (id: string) => number | undefined): TestMemory {
  const promisedMiB = new Map<string, number>()
  const inTurn = inTurns()
  return {
    claim: (id, mib, check) => inTurn(() => check().then(() => void promisedMiB.set(id, mib))),
    release: id => void promisedMiB.delete(id),
    unusedMiB: () => [...promisedMiB].reduce((sum, [id, mib]) => sum + Math.max(0, mib - (residentMiB(id) ?? 0)), 0),
  }
}
