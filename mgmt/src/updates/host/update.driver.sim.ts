import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { newId } from '../../core/lib/id.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import { stagingArea } from './staging.ts'
import type { UpdateDriver } from './update.driver.ts'
import { isOnTrial, type Kernel, nextOf, type SlotFacts } from './update.rules.ts'

const STEPS = 20

/**
 * Simulated slots with real bundles. A rebooted host runs the selected version. Versions with `error` in their name
 * fail their health check and are rolled back on the next reboot.
 */
export function createSimUpdateDriver({
  directory,
  version,
  level = SUPPORTED_LEVEL,
  stepMs = 0,
  midway,
}: {
  directory: string
  version: string
  /** The feature level of `version`. */
  level?: number
  stepMs?: number
  /** Awaited in the middle of an installation. */
  midway?: (signal: AbortSignal) => Promise<void>
}): UpdateDriver & { restart(hostId: string): void } {
  const machines = new Map<string, SlotFacts>()
  const installing = new Set<string>()
  const machine = (hostId: string): SlotFacts =>
    machines.get(hostId) ?? {
      running: version,
      kernels: [{ version, triesLeft: null, level }],
      chosen: [],
      bootId: 'first',
      failures: [],
    }
  const change = (hostId: string, facts: Partial<SlotFacts>) => machines.set(hostId, { ...machine(hostId), ...facts })
  const area = (hostId: string) => stagingArea(join(directory, hostId))

  return {
    read: async hostId => machine(hostId),
    area,
    async install(hostId, totalBytes, { progress, signal }) {
      const staged = await area(hostId).staged()
      if (staged === undefined) throw new Error('nothing is staged')
      const { version } = staged.manifest
      const { running, kernels } = machine(hostId)
      const kept = kernels.filter(kernel => kernel.version === running)
      change(hostId, { kernels: kept, chosen: [], failures: [] })
      installing.add(hostId)
      try {
        for (let step = 1; step <= STEPS; step++) {
          await delay(stepMs, undefined, { signal })
          progress((totalBytes * step) / STEPS)
          if (step === STEPS / 2) await midway?.(signal)
        }
        const isOlder = compareVersions(version, running) < 0
        change(hostId, {
          kernels: [...kept, { version, triesLeft: isOlder ? 1 : 3, level: staged.level }],
          chosen: isOlder ? [version] : [],
        })
        await area(hostId).discard()
      } finally {
        installing.delete(hostId)
      }
    },
    isInstalling: async hostId => installing.has(hostId),
    async startOther(hostId) {
      const before = machine(hostId)
      const others = before.kernels.filter(({ version }) => version !== before.running)
      const isCounted = (kernel: Kernel) => others.includes(kernel) && (kernel.triesLeft !== null || !isOnTrial(before))
      change(hostId, {
        kernels: before.kernels.map(kernel => (isCounted(kernel) ? { ...kernel, triesLeft: 1 } : kernel)),
        chosen: others.map(({ version }) => version),
      })
    },
    restart(hostId) {
      const before = machine(hostId)
      const running = nextOf(before)
      // Healthy versions are marked good at once.
      const isWell = !running.includes('error')
      change(hostId, {
        running,
        bootId: newId(),
        chosen: isWell ? [running] : [],
        kernels: before.kernels.map(kernel =>
          kernel.version === running ? { ...kernel, triesLeft: isWell ? null : 0 } : kernel,
        ),
        failures: isWell
          ? before.failures
          : [...before.failures, `${new Date().toISOString()} ${running} failed: it is called so`],
      })
    },
  }
}
