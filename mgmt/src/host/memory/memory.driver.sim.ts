import type { MemoryDriver, MemoryLoad } from './memory.driver.ts'

type Domain = { id: string; name: string; startedAt: number | null; live: { memoryMiB: number } | null }

/** The part of the simulated hypervisor that it reads. */
interface Hypervisor {
  simulate: { guests(): (Omit<Domain, 'live'> & { memoryMiB: number })[] }
  get(id: string): Promise<Domain | undefined>
  hostMemory(): Promise<MemoryLoad>
}

/** A simulated guest needs this share of its memory, and has this share in common with others. */
const NEEDED = 0.3
const IDENTICAL = 0.1

export function createSimMemoryDriver(hypervisor: Hypervisor): MemoryDriver {
  const [mergeable, merged] = [new Set<string>(), new Set<string>()]
  const balloons = new Map<string, number>()
  let isRunning = false
  const guestOf = ({ id, name, startedAt, live }: Domain) =>
    live ? [{ id, name, run: `${id} ${startedAt}`, memoryMiB: live.memoryMiB }] : []
  const running = async () =>
    hypervisor.simulate
      .guests()
      .flatMap(({ id, name, startedAt, memoryMiB }) => guestOf({ id, name, startedAt, live: { memoryMiB } }))
  const find = async (id: string) => {
    const domain = await hypervisor.get(id)
    return domain && guestOf(domain)[0]
  }
  return {
    load: () => hypervisor.hostMemory(),
    cephMiB: async () => 0,
    guests: async () => (await running()).map(({ id, name, run }) => ({ id, name, run, isPrivate: true })),
    async ksm() {
      if (isRunning) for (const run of mergeable) merged.add(run)
      const sharing = (await running()).filter(({ run }) => merged.has(run))
      return { isRunning, savedMiB: Math.round(sharing.reduce((sum, each) => sum + IDENTICAL * each.memoryMiB, 0)) }
    },
    async runKsm(wanted) {
      isRunning = wanted
    },
    async setMergeable(id, isMergeable) {
      const { run = '' } = (await find(id)) ?? {}
      if (isMergeable) mergeable.add(run)
      else for (const each of [mergeable, merged]) each.delete(run)
    },
    async balloon(id) {
      const guest = await find(id)
      if (guest === undefined) return undefined
      const { memoryMiB, run } = guest
      const inflatedMiB = balloons.get(run) ?? 0
      return { memoryMiB, inflatedMiB, usableMiB: memoryMiB * (1 - NEEDED) - inflatedMiB }
    },
    setBalloon: async (id, inflatedMiB) => void balloons.set((await find(id))?.run ?? '', inflatedMiB),
    close() {},
  }
}
