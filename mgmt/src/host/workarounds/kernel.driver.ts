import type { KernelConfig } from './kernel.schema.ts'

export interface KernelFacts {
  confirmed: KernelConfig
  /** For the next boot only. */
  next: KernelConfig | null
  /** What was `next` before a boot, until it is confirmed or reverted. */
  tried: KernelConfig | null
  /** Whether the running kernel has unconfirmed settings. False beside `tried` when that boot has failed. */
  isTrialBoot: boolean
  commandLine: string
  loadedModules: string[]
  /** Modules that the initrd loads, before the settings can be read. */
  earlyModules: string[]
}

/** Each change can be repeated after a crash. */
export interface KernelDriver {
  read(hostId: string): Promise<KernelFacts>
  /** Undefined when there is no such loadable module. */
  parametersOf(module: string): Promise<string[] | undefined>
  /** Has the next boot use these settings, once. Throws `illegal_state` during an update. */
  tryAtNextBoot(hostId: string, config: KernelConfig): Promise<void>
  /** Has every boot use these settings. */
  confirm(hostId: string, config: KernelConfig): Promise<void>
  /** Forgets `next` and `tried`. */
  discard(hostId: string): Promise<void>
  reboot(hostId: string): Promise<void>
}
