import type { KernelConfig } from './kernel.schema.ts'
import { argumentsIn } from './kernel-arguments.rules.ts'

export const NO_KERNEL_SETTINGS: KernelConfig = { arguments: [], moduleOptions: [], blockedModules: [] }
/** Counted from the start of the service in the boot that tries the settings. */
export const CONFIRM_MINUTES = 10

/** The kernel takes a hyphen in the name of a module or parameter for an underscore. */
export const kernelName = (name: string): string => name.replaceAll('-', '_')

export function splitOption(option: string): { module: string; parameter: string; value: string } {
  const [, module = '', parameter = '', value = ''] = /^([^.]+)\.([^=]+)=(.*)$/.exec(option) ?? []
  return { module: kernelName(module), parameter: kernelName(parameter), value }
}

/** One spelling and order for equal settings. Of two values for a parameter the last counts, as in modprobe.d. */
export function normalised(config: KernelConfig): KernelConfig {
  const options = config.moduleOptions.map(splitOption)
  const values = new Map(options.map(({ module, parameter, value }) => [`${module}.${parameter}`, value]))
  return {
    arguments: [...new Set(config.arguments)].sort(),
    moduleOptions: [...values].map(([name, value]) => `${name}=${value}`).sort(),
    blockedModules: [...new Set(config.blockedModules.map(kernelName))].sort(),
  }
}

export const isSameKernel = (a: KernelConfig, b: KernelConfig): boolean =>
  JSON.stringify(normalised(a)) === JSON.stringify(normalised(b))

/** The settings as a file of modprobe.d. */
export function modprobeFile({ moduleOptions, blockedModules }: KernelConfig): string {
  return [
    ...moduleOptions
      .map(splitOption)
      .map(({ module, parameter, value }) => `options ${module} ${parameter}=${value}\n`),
    ...blockedModules.map(module => `blacklist ${module}\n`),
  ].join('')
}

/** Where the running kernel differs from the settings that it was booted with. */
export function notInEffect(config: KernelConfig, commandLine: string, loadedModules: readonly string[]): string[] {
  const present = argumentsIn(commandLine)
  return [
    ...config.arguments
      .filter(argument => !present.includes(argument))
      .map(argument => `The kernel was booted without ${argument}. Save the settings again, and reboot.`),
    ...config.blockedModules
      .filter(module => loadedModules.includes(module))
      .map(module => `${module} is loaded although it is blocked: another module or a service needs it.`),
  ]
}
