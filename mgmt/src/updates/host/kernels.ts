import { readKernelNames } from '../../system/systemd/update-unit.ts'
import { isOnTrial, type Kernel, parseKernel } from './update.rules.ts'

export interface Kernels {
  /** The running version. */
  running: string
  /** Kernels on the boot partition. */
  kernels: Kernel[]
  /** Versions selected in the boot loader, in order of preference, if they exist. */
  chosen: string[]
}

/**
 * Cache lifetime in milliseconds. Changes by this service clear the cache; the lifetime covers units started before a
 * restart, and manual changes.
 */
const FRESH_MS = 30_000

async function readKernels(): Promise<Kernels> {
  const { running, files, chosen } = await readKernelNames()
  const kernels = files.flatMap(({ name, level }) => {
    const kernel = parseKernel(name)
    return kernel === undefined ? [] : { ...kernel, level }
  })
  return { running, kernels, chosen: chosen.flatMap(name => parseKernel(name)?.version ?? []) }
}

/** Caches the kernels, because reading them needs a unit that mounts the boot partition. */
export class KernelMemory {
  #known: { found: Kernels; until: number } | undefined
  #changes = 0
  readonly #read: () => Promise<Kernels>

  constructor(read: () => Promise<Kernels> = readKernels) {
    this.#read = read
  }

  async get(): Promise<Kernels> {
    if (this.#known !== undefined && this.#known.until > Date.now()) return this.#known.found
    const changes = this.#changes
    const found = await this.#read()
    if (changes === this.#changes && !isOnTrial(found)) this.#known = { found, until: Date.now() + FRESH_MS }
    return found
  }

  /** Runs something that changes the kernels, and clears the cache. */
  async change(work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } finally {
      this.#changes += 1
      this.#known = undefined
    }
  }
}
