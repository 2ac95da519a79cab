/** The memory that test VMs have been promised. The host reports it as free until their guests touch it. */
export interface TestMemory {
  /** By the id of each test VM. */
  readonly promisedMiB: Map<string, number>
  unusedMiB(): number
}

export function createTestMemory(residentMiB: (id: string) => number | undefined): TestMemory {
  const promisedMiB = new Map<string, number>()
  return {
    promisedMiB,
    unusedMiB: () => [...promisedMiB].reduce((sum, [id, mib]) => sum + Math.max(0, mib - (residentMiB(id) ?? 0)), 0),
  }
}
