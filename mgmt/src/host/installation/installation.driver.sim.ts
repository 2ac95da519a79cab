import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { BrowserStatus } from '../../../../installer/browser.schema.ts'
import { installFromBrowser, type StepContext, type Tools } from '../../../../installer/execute/serving.ts'
import { bytesOf, type Facts, partitionOf, type Step } from '../../../../installer/planning.ts'
import type { InstallationDriver } from './installation.driver.ts'
import { partitionedFor, simDisks } from './sim-disks.ts'

export interface SimInstallationOptions {
  /** False: the system is already installed. */
  live: boolean
  version: string
  /** Duration of a tenth of a step. */
  stepMs?: number
  /** Awaited after the system was copied. */
  midway?: (signal: AbortSignal) => Promise<void>
}

const MIB = 1024 ** 2
const LETTERS = 'cbdefghijklnrtuv'
const PARTS = 10

const newKey = () =>
  [...randomBytes(64)]
    .map(byte => LETTERS[byte % LETTERS.length])
    .join('')
    .replace(/(.{8})(?=.)/g, '$1-')

/**
 * The real installer with simulated tools. `error-` in the host name makes the settings step fail, `late-error-` the
 * boot loader step, once.
 */
export function createSimInstallationDriver(options: SimInstallationOptions): InstallationDriver {
  const { live, version, stepMs = 0, midway } = options
  const disks = simDisks()
  const image: Facts['image'] = {
    version,
    rootHash: '5a'.repeat(32),
    espBytes: 50 * MIB,
    rootBytes: 330 * MIB,
    verityBytes: 3 * MIB,
    sectorBytes: [512],
  }
  const facts = (): Facts => ({ disks: structuredClone(disks), unread: [], image, machine: { uefi: true, tpm2: true } })
  let last: BrowserStatus | undefined
  let key: string | undefined
  let isBusy = false
  let failsLate = false

  const runStep = async (step: Step, { report, signal }: StepContext) => {
    for (let part = 0; part < PARTS; part++) {
      await delay(stepMs, undefined, { signal })
      report(bytesOf(step) / PARTS)
    }
  }
  const tools: Tools = {
    release: runStep,
    setPartitionUuid: runStep,
    copyBlocks: runStep,
    enrolTpm: runStep,
    formatEsp: runStep,
    copyEsp: runStep,
    dropThrowawayKey: runStep,
    unlock: runStep,
    createArray: runStep,
    registerBootEntry: runStep,
    disks: async () => structuredClone(disks),
    async verify(step, context) {
      await midway?.(context.signal)
      await runStep(step, context)
    },
    async partition(step, context) {
      const disk = disks.find(({ path }) => path === step.disk)
      if (disk !== undefined) Object.assign(disk, partitionedFor(disk.path))
      await runStep(step, context)
    },
    async finish({ volumes }) {
      for (const { disk, label } of volumes) {
        const found = partitionOf(disks.find(({ path }) => path === disk) ?? { partitions: [] }, label)
        if (found !== null) found.label = label
      }
    },
    async seed(step, context) {
      await runStep(step, context)
      const { hostName } = step.seed
      failsLate = hostName?.includes('late-error-') === true
      if (!failsLate && hostName?.includes('error-') === true) throw new Error('the disk does not respond')
    },
    async installBootLoader(step, context) {
      await runStep(step, context)
      if (!failsLate) return
      failsLate = false
      throw new Error('the disk is full')
    },
    async enrolRecoveryKey(step, context) {
      await runStep(step, context)
      await context.showRecoveryKey(newKey())
    },
  }

  return {
    facts: async () => (live ? facts() : null),
    status: async () => last,
    isBusy: async () => isBusy,
    async run(request, { progress, signal }) {
      ;[isBusy, last, key] = [true, undefined, undefined]
      try {
        return await installFromBrowser(request, {
          facts: async () => facts(),
          tools,
          interruptible: use => use(signal),
          claim: async () => ({ [Symbol.asyncDispose]: async () => {} }),
          async put(status) {
            last = status
            if (status.phase === 'running') progress(status)
          },
          async putRecoveryKey(made) {
            key = made
          },
        })
      } finally {
        isBusy = false
      }
    },
    hasRecoveryKey: async () => key !== undefined,
    async takeRecoveryKey() {
      const current = key
      key = undefined
      return current
    },
  }
}
