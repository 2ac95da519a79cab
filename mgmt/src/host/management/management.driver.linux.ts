import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { exec } from '../../system/exec.ts'
import { makeDirectory, readText, remove, replaceFile } from '../../system/files/files.ts'
import { restartUnit, stopUnit } from '../../system/systemd/systemctl.ts'
import { startTimer } from '../../system/systemd/transient-unit.ts'
import type { ManagementDriver } from './management.driver.ts'
import { DEFAULT_MANAGEMENT, managementFile, parseManagement, understood } from './management.rules.ts'
import { renderUplink } from './uplink.render.ts'

const UNIT = 'limiquantix-uplink.service'
/** Program of the unit. */
const SCRIPT = '/usr/lib/limiquantix/uplink'
/** Reverts the network if this service does not run when the time is up. */
const SAFETY_TIMER = 'limiquantix-uplink-revert'
const SAFETY_SECONDS = 20

export interface UplinkOptions {
  stateDir: string
  runDir: string
  /** Reconfigures the uplink; replaced in tests. */
  restart?: () => Promise<void>
  /** Stores the automatically chosen interface permanently. */
  remember?: () => Promise<unknown>
  safety?: { start(seconds: number): Promise<void>; stop(): Promise<void> }
}

const sha256 = (text: string) => createHash('sha256').update(text).digest('hex')

/**
 * The network of this machine. limiquantix-uplink.service reads these files and configures the network, on boot long
 * before this process starts: the permanent config is below `stateDir`, the temporary one below `runDir`, which is
 * empty after a boot.
 */
export function createUplinkDriver(options: UplinkOptions): ManagementDriver {
  const { stateDir, runDir } = options
  const configFile = join(stateDir, 'management-network.json')
  const savedPlan = join(stateDir, 'uplink.plan')
  const activePlan = join(runDir, 'uplink.plan')
  const problem = join(runDir, 'uplink.problem')
  const restart = options.restart ?? (() => restartUnit(UNIT, 190_000))
  const remember = options.remember ?? (() => exec(SCRIPT, ['keep']))
  const safety = options.safety ?? {
    start: seconds => startTimer(SAFETY_TIMER, seconds, [SCRIPT, 'revert']),
    stop: () => stopUnit(`${SAFETY_TIMER}.timer`).catch(() => {}),
  }
  const planOf = (text: string, config: Parameters<typeof renderUplink>[0]) => renderUplink(config, sha256(text))

  return {
    async read() {
      const said = (await readText(problem))?.trim()
      const text = await readText(configFile)
      const found = text === undefined ? { config: DEFAULT_MANAGEMENT } : parseManagement(text)
      if ('config' in found) return { config: found.config, state: { problem: said || null } }
      // The plan made from it is in use (rootfs-overlay/usr/lib/limiquantix/uplink).
      const config = understood(text ?? '')
      if (config !== undefined) return { config, state: { problem: said || null } }
      const unreadable = `The configuration file of the management network cannot be used (${found.problem}).`
      return { config: DEFAULT_MANAGEMENT, state: { problem: said || unreadable } }
    },

    async apply(_hostId, config, seconds) {
      await makeDirectory(runDir, 0o755)
      await safety.start(seconds + SAFETY_SECONDS)
      await replaceFile(activePlan, planOf(managementFile(config), config), 0o600)
      try {
        await restart()
      } catch (error) {
        const why = (await readText(problem))?.trim()
        throw why ? new ApiError('unavailable', why, { cause: error }) : error
      }
    },

    async makePermanent(_hostId, config) {
      const text = managementFile(config)
      const plan = planOf(text, config)
      const inEffect = (await readText(activePlan)) === plan
      // First, so that a failure leaves the permanent config unchanged.
      if (inEffect) await remember()
      await replaceFile(configFile, text, 0o600)
      await replaceFile(savedPlan, plan, 0o600)
      await remove(activePlan)
      await safety.stop()
      if (!inEffect) await restart()
    },

    async revert() {
      await remove(activePlan)
      await restart()
      await safety.stop()
    },
  }
}
