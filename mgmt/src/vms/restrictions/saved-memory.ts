import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { OPTION_NAMES, OPTIONS, type Options, withPresets } from '../hardware/hardware.rules.ts'
import { isClosed } from './restrictions.rules.ts'

/** The memory in a snapshot can only be loaded with the hardware that it was saved with. The priority changes live. */
const SAVED_OPTIONS = OPTIONS.filter(key => isClosed(key) && key !== 'cpuPriority')

const differences = (a: Options, b: Options) => SAVED_OPTIONS.filter(key => !isDeepStrictEqual(a[key], b[key]))

/** The settings for a snapshot with memory. A withdrawn option is still in the running guest until it restarts. */
export function withRunningHardware(config: VmConfig, live: { options: Partial<Options> }): VmConfig {
  const running = withPresets(live.options)
  const pending = differences(running, withPresets(config)).filter(key => config[key] !== undefined)
  return { ...config, ...Object.fromEntries(pending.map(key => [key, running[key]])) }
}

export function refuseWithdrawnHardware(saved: VmConfig, current: VmConfig): void {
  const [option] = differences(withPresets(saved), withPresets(current))
  if (option === undefined) return
  throw new ApiError(
    'forbidden',
    `The memory in this snapshot was saved with another setting for ${OPTION_NAMES[option]}, which an administrator has changed since. Clone the snapshot instead, or have the setting changed back.`,
  )
}
