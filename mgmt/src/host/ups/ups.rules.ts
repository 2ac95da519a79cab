import type { UpsConfig, UpsDevice } from './ups.schema.ts'

/** A UPS that was on battery, and has been silent for this long, may be empty. */
const LOST_MS = 30_000
/** How long VMs wait for a silent NUT server after a boot. It may be one of them. */
const SERVER_BOOT_MS = 180_000

export type Response = { variables: ReadonlyMap<string, string>; loginProblem: string | undefined } | { error: string }

/** What a host knows of a UPS. Times are monotonic milliseconds. */
export interface Supply {
  device: UpsDevice
  /** The status in its last response, if there was one. */
  known?: UpsDevice['status']
  flags?: readonly string[]
  onBatterySince?: number | undefined
  silentSince?: number
}

function statusOf(flags: readonly string[], before: Supply | undefined): UpsDevice['status'] {
  const has = (flag: string) => flags.includes(flag)
  // The server keeps this flag until it restarts. One from an earlier outage would power the host off after every boot.
  const isCurrent = has('OB') || before?.known === 'forced-shutdown' || before?.flags?.includes('FSD') === false
  if (has('FSD') && isCurrent) return 'forced-shutdown'
  if (has('OFF')) return 'off'
  // A calibration drains the battery on purpose, while mains power is present.
  if (!has('OB') || has('CAL')) return 'online'
  return has('LB') ? 'low-battery' : 'on-battery'
}

function problemOf(
  flags: readonly string[],
  status: UpsDevice['status'],
  loginProblem: string | undefined,
): string | null {
  const problems = [
    loginProblem && `The login failed, so the server will not wait for this host. ${loginProblem}`,
    flags.includes('RB') && 'The battery needs to be replaced.',
    flags.includes('OVER') && 'The UPS is overloaded.',
    flags.includes('BYPASS') && 'The UPS is in bypass mode, and gives no protection.',
    status === 'off' && 'The outlets of the UPS are off.',
    flags.includes('FSD') &&
      status === 'online' &&
      'The server still reports an earlier forced shutdown. Restart upsd there.',
  ]
  return problems.filter(Boolean).join(' ') || null
}

export function observe(address: string, before: Supply | undefined, response: Response, now: number): Supply {
  if ('error' in response) {
    const unknown = {
      model: before?.device.model ?? null,
      chargePercent: null,
      runtimeSeconds: null,
      loadPercent: null,
    }
    return {
      silentSince: now,
      ...before,
      device: { address, status: 'not-responding', ...unknown, problem: response.error },
    }
  }
  const { variables, loginProblem } = response
  const flags = variables.get('ups.status')?.split(' ') ?? []
  if (!flags.some(flag => ['OL', 'OB', 'OFF', 'FSD', 'BYPASS', 'CAL'].includes(flag)))
    return observe(address, before, { error: 'The UPS does not report its status.' }, now)
  const number = (name: string) => {
    const value = Number.parseFloat(variables.get(name) ?? '')
    return Number.isFinite(value) ? value : null
  }
  const status = statusOf(flags, before)
  const device = {
    address,
    status,
    model:
      ['ups.mfr', 'ups.model']
        .flatMap(name => variables.get(name) ?? [])
        .join(' ')
        .slice(0, 100) || null,
    chargePercent: number('battery.charge'),
    runtimeSeconds: number('battery.runtime'),
    loadPercent: number('ups.load'),
    problem: problemOf(flags, status, loginProblem),
  }
  const isOnBattery = status === 'on-battery' || status === 'low-battery'
  return { device, known: status, flags, onBatterySince: isOnBattery ? (before?.onBatterySince ?? now) : undefined }
}

/** From the best supply to the worst. With `hold`, running VMs continue, and those that were shut down stay off. */
const ACTIONS = ['run', 'hold', 'shut-down', 'power-off'] as const
export type Decision = { action: 'run' | 'hold' } | { action: 'shut-down' | 'power-off'; reason: string }
type Limits = Pick<UpsConfig, 'batteryMinutes' | 'batteryPercent'>

function decideFor(supply: Supply, { batteryMinutes, batteryPercent }: Limits, now: number): Decision {
  const { device, known, flags, onBatterySince, silentSince } = supply
  const because = (action: 'shut-down' | 'power-off', text: string) => ({ action, reason: `${device.address} ${text}` })
  const isDrained = device.chargePercent !== null && device.chargePercent < batteryPercent
  if (known === 'forced-shutdown') return because('power-off', 'is about to cut the power')
  if (known === 'low-battery') return because('power-off', 'reports a low battery')
  if (onBatterySince === undefined) {
    const isUnready =
      silentSince === undefined ? isDrained || flags?.includes('LB') : now - silentSince < SERVER_BOOT_MS
    return { action: isUnready ? 'hold' : 'run' }
  }
  if (silentSince !== undefined && now - silentSince >= LOST_MS)
    return because('power-off', 'was on battery, and is not responding')
  if (isDrained) return because('shut-down', `is on battery, with a charge of ${device.chargePercent} %`)
  if (now - onBatterySince >= batteryMinutes * 60_000)
    return because('shut-down', `has been on battery for ${batteryMinutes} min`)
  return { action: 'hold' }
}

/** A host with redundant power supplies needs only one UPS, so the best one decides. */
export function decide(supplies: readonly Supply[], limits: Limits, now: number): Decision {
  const decisions = supplies.filter(({ known }) => known !== 'off').map(supply => decideFor(supply, limits, now))
  return decisions.sort((a, b) => ACTIONS.indexOf(a.action) - ACTIONS.indexOf(b.action))[0] ?? { action: 'run' }
}

export const hasLostMains = ({ status }: UpsDevice): boolean =>
  status === 'on-battery' || status === 'low-battery' || status === 'forced-shutdown'
