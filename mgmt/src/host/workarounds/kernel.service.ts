import { hash } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { HostPort, HostStatePort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { KernelDriver } from './kernel.driver.ts'
import { CONFIRM_MINUTES, isSameKernel, kernelName, normalised, notInEffect, splitOption } from './kernel.rules.ts'
import { KernelConfig, type KernelSettings, type KernelUpdate } from './kernel.schema.ts'
import { KERNEL_ARGUMENTS } from './kernel-arguments.rules.ts'

export interface KernelService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<{ settings: KernelSettings; revision: string }>
  /** Has the next boot try a config; the confirmed one discards a trial. Throws `invalid_request`, `illegal_state`. */
  set(hostId: string, update: KernelUpdate, ifRevision: (revision: string) => void): Promise<KernelSettings>
}

/** The kernel ignores what it does not know, so a typing error would cost a reboot and look like success. */
async function check(driver: KernelDriver, config: KernelConfig, earlyModules: readonly string[]): Promise<void> {
  const offered = Object.keys(KERNEL_ARGUMENTS)
  const unknown = config.arguments.find(argument => !offered.includes(argument))
  if (unknown !== undefined)
    throw invalidField('config.arguments', `"${unknown}" is not available. Choose from ${offered.join(', ')}.`)
  if (config.arguments.filter(argument => argument.startsWith('pci=realloc=')).length > 1)
    throw invalidField('config.arguments', 'Choose either pci=realloc=on or pci=realloc=off.')

  const parametersOf = async (field: string, module: string) => {
    if (earlyModules.includes(module))
      throw invalidField(
        field,
        `${module} is loaded before these settings can be read. Only kernel arguments affect it.`,
      )
    const parameters = await driver.parametersOf(module)
    if (parameters === undefined) throw invalidField(field, `There is no loadable module ${module}.`)
    return parameters.map(kernelName)
  }
  for (const module of config.blockedModules) await parametersOf('config.blockedModules', module)
  for (const { module, parameter } of config.moduleOptions.map(splitOption)) {
    const known = await parametersOf('config.moduleOptions', module)
    if (!known.includes(parameter))
      throw invalidField(
        'config.moduleOptions',
        `${module} has no parameter ${parameter}. It has ${known.join(', ') || 'none'}.`,
      )
  }
}

/** Kernel settings are tried for one boot, in which they are a pending change ([ADR 133](../../../../adr/0133-workarounds-are-tried-first.md)). */
export function createKernelService(
  core: Core,
  driver: KernelDriver,
  hosts: HostPort & HostStatePort,
  changes: ChangePort,
): KernelService {
  const workers = core.workers.group()
  const inTurn = inTurns()
  /** Hosts that may have a trial that is not a pending change yet. */
  const watched = new Set([core.hostId])

  const proposeTrials = async () => {
    for (const hostId of watched) {
      const { next, tried } = await driver.read(hostId)
      if (tried !== null) {
        const title = `Change the kernel settings of ${hosts.hostName(hostId)}`
        const change = { hostId, title, confirmWithinSeconds: CONFIRM_MINUTES * 60, addresses: [], wanted: tried }
        await changes.propose({ ...change, kind: 'kernel' }, { name: 'system' })
      }
      if (next === null) watched.delete(hostId)
    }
  }

  const get: KernelService['get'] = async hostId => {
    requireHost(hosts, hostId)
    const { confirmed, next, tried, isTrialBoot, commandLine, loadedModules } = await driver.read(hostId)
    const pending = isTrialBoot ? tried : null
    const problems = notInEffect(pending ?? confirmed, commandLine, loadedModules)
    const settings = { config: confirmed, state: { nextBoot: next, pending, commandLine, problems } }
    return { settings, revision: hash('sha256', JSON.stringify([confirmed, next])) }
  }

  return {
    async start() {
      workers.add('kernel-trial', {
        title: 'Asking for the confirmation of kernel settings',
        atOnce: true,
        on: ['hosts'],
        when: () => watched.size > 0,
        run: () => inTurn(proposeTrials),
      })
    },
    close: () => workers.close(),
    get,
    set: (hostId, update, ifRevision) =>
      inTurn(async () => {
        ifRevision((await get(hostId)).revision)
        changes.requireNone(hostId)
        if (hosts.get(hostId).host.state.live)
          throw new ApiError(
            'illegal_state',
            'Kernel settings need a reboot, at which a live system loses them. Install the host first.',
          )
        const config = normalised(update.config)
        const { confirmed, earlyModules } = await driver.read(hostId)
        if (isSameKernel(config, confirmed)) await driver.discard(hostId)
        else {
          await check(driver, config, earlyModules)
          await driver.tryAtNextBoot(hostId, config)
          watched.add(hostId)
        }
        core.events.resource('hosts', hostId, 'updated')
        return (await get(hostId)).settings
      }),
  }
}

/** The boot has already applied the settings, and only another one takes them back. */
export function kernelExecutor(driver: KernelDriver): ChangeExecutor {
  return {
    async apply({ hostId }) {
      if (!(await driver.read(hostId)).isTrialBoot)
        throw new Error('the host did not finish booting with these settings')
    },
    makePermanent: ({ hostId, wanted }) => driver.confirm(hostId, KernelConfig.parse(wanted)),
    async revert({ hostId }) {
      const { isTrialBoot } = await driver.read(hostId)
      await driver.discard(hostId)
      if (isTrialBoot) await driver.reboot(hostId)
    },
  }
}
