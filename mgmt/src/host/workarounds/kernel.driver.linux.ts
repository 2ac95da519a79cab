import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { makeDirectory, move, readText, remove, removeTree, replaceFile, sync } from '../../system/files/files.ts'
import { isRefusal, moduleParameters, placeAddons } from '../../system/machine/kernel-settings.ts'
import { reboot } from '../../system/systemd/systemctl.ts'
import type { KernelDriver } from './kernel.driver.ts'
import { modprobeFile, NO_KERNEL_SETTINGS } from './kernel.rules.ts'
import { KernelConfig } from './kernel.schema.ts'
import { addonOf, argumentsIn } from './kernel-arguments.rules.ts'

/** Null also for a damaged file, so that the settings can still be replaced. */
async function readSettings(directory: string): Promise<KernelConfig | null> {
  const text = await readText(join(directory, 'settings.json'))
  try {
    return text === undefined ? null : KernelConfig.strip().parse(JSON.parse(text))
  } catch {
    return null
  }
}

async function writeSettings(directory: string, config: KernelConfig): Promise<void> {
  await makeDirectory(directory, 0o700)
  await replaceFile(join(directory, 'modprobe.conf'), modprobeFile(config))
  await replaceFile(join(directory, 'settings.json'), JSON.stringify(config))
}

const modulesIn = async (path: string): Promise<string[]> => (await readText(path))?.match(/^\w+/gm) ?? []
const addonsOf = (config: KernelConfig) => config.arguments.map(addonOf)

/** The settings are files, because `/usr/lib/limiquantix/kernel-modules` reads them long before the service starts. */
export function createLinuxKernelDriver({ stateDir, runDir }: { stateDir: string; runDir: string }): KernelDriver {
  const state = join(stateDir, 'kernel')
  const [draft, next, tried] = [join(state, 'draft'), join(state, 'next'), join(state, 'tried')]
  const trialMark = join(runDir, 'kernel/trial')

  const read = async () => {
    const commandLine = (await readText('/proc/cmdline'))?.trim() ?? ''
    return {
      // Arguments without settings come from an installation with safe settings, or have outlasted a factory reset.
      confirmed: (await readSettings(state)) ?? { ...NO_KERNEL_SETTINGS, arguments: argumentsIn(commandLine).sort() },
      next: await readSettings(next),
      tried: await readSettings(tried),
      isTrialBoot: (await readText(trialMark)) !== undefined,
      commandLine,
      loadedModules: await modulesIn('/proc/modules'),
      earlyModules: await modulesIn(join(runDir, 'kernel/early-modules')),
    }
  }

  /** Makes these the settings of every boot, and removes all trials. */
  const settle = async (config: KernelConfig) => {
    const before = await read()
    const involved = [config, before.confirmed, before.next, before.tried]
    if (involved.some(each => each !== null && each.arguments.length > 0)) await placeAddons(addonsOf(config))
    await writeSettings(state, config)
    for (const directory of [draft, next, tried]) await removeTree(directory)
    await sync(state)
  }

  const stage = async (config: KernelConfig) => {
    const { confirmed } = await read()
    await settle(confirmed)
    const needsEntry = config.arguments.join() !== confirmed.arguments.join()
    await writeSettings(draft, config)
    if (needsEntry) await replaceFile(join(draft, 'has-entry'), '')
    // Before the boot loader knows of the trial: one without a record would never be reverted.
    await move(draft, next)
    try {
      if (needsEntry) await placeAddons(addonsOf(confirmed), addonsOf(config))
    } catch (error) {
      await (isRefusal(error) ? removeTree(next) : settle(confirmed).finally(() => removeTree(next)))
      throw error
    }
  }

  const explain = (error: unknown) => {
    throw isRefusal(error) ? new ApiError('illegal_state', error.stderr.trim()) : error
  }

  return {
    read,
    parametersOf: moduleParameters,
    tryAtNextBoot: (_, config) => stage(config).catch(explain),
    async confirm(_, config) {
      await settle(config)
      await remove(trialMark)
    },
    discard: async () => await settle((await read()).confirmed).catch(explain),
    reboot,
  }
}
