import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import { DEFAULT_MIB_PER_SECOND } from '../assessment/assumptions.rules.ts'
import { counted } from '../assessment/figures.rules.ts'
import type { SourceAccess, SourceStatus } from '../sources/source.driver.ts'
import type { WaveVmCheck } from './wave.schema.ts'

export type Method = NonNullable<WaveVmCheck['method']>

export const needsFullCopy = (reason: string): ApiError =>
  new ApiError(
    'illegal_state',
    `${reason} All its disks would have to be copied while it is down. Correct that, or allow a full copy.`,
  )

/** What keeps a running source from being shut down, or from being powered on again if its cutover fails. */
export function checkShutdown(
  { cannot, isServer }: SourceAccess,
  { hasTools }: SourceStatus,
  force = false,
): Pick<WaveVmCheck, 'obstacles' | 'warnings'> {
  const { shutDown, powerOn } = cannot
  if (isServer) {
    const advice = 'To import it, add its ESXi host as a source.'
    return {
      obstacles: [`It runs the vCenter of this source, without which it cannot be copied. ${advice}`],
      warnings: [],
    }
  }
  if (shutDown?.reason === 'licence')
    return {
      obstacles: [],
      warnings: [`${shutDown.message} Shut it down yourself, and power it on if its cutover fails.`],
    }
  const withoutTools = force ? 'it is powered off at once' : 'you have to shut the guest down yourself'
  return {
    obstacles: [
      ...(shutDown ? [`It cannot be shut down. ${shutDown.message}`] : []),
      ...(powerOn ? [`It could not be powered on again if its cutover failed. ${powerOn.message}`] : []),
    ],
    warnings: hasTools ? [] : [`VMware Tools are not running, so ${withoutTools}.`],
  }
}

export function expectedDowntime(
  method: Method,
  vm: { isRunning: boolean; willStart: boolean; usedBytes?: number },
  limitMiBps: number | null = null,
): Pick<WaveVmCheck, 'copySeconds' | 'downtime'> {
  const { isRunning, willStart, usedBytes = 0 } = vm
  const speed = Math.min(DEFAULT_MIB_PER_SECOND, limitMiBps ?? Infinity)
  const seconds = Math.ceil(usedBytes / 2 ** 20 / speed)
  const copySeconds = { nothing: 0, stream: 0, changes: null, everything: seconds }[method]
  if (!isRunning) return { copySeconds, downtime: 'None: it is not running' }
  if (!willStart) return { copySeconds, downtime: 'Until you start it' }
  if (copySeconds === 0) return { copySeconds, downtime: 'A shutdown and a boot' }
  const copy =
    copySeconds === null
      ? 'the time to copy its changes'
      : `about ${counted(Math.ceil(seconds / 60), 'minute')} for ${formatSize(usedBytes)} at an assumed ${speed} MiB/s`
  return { copySeconds, downtime: `A shutdown, a boot, and ${copy}` }
}
