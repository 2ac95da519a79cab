import { expect, it } from 'vitest'
import { parseUpsAddress } from './address.rules.ts'
import { decide, observe, type Supply } from './ups.rules.ts'

/** A second, the flags of the UPS (null while it is silent), and its charge. */
type Reading = [second: number, flags: string | null, charge?: number]

function supplyAfter(...readings: Reading[]): Supply {
  let supply: Supply | undefined
  for (const [second, flags, charge] of readings) {
    const variables = new Map(Object.entries({ 'ups.status': flags ?? '', 'battery.charge': String(charge ?? '') }))
    supply = observe(
      'ups@nas',
      supply,
      flags === null ? { error: 'Silent.' } : { variables, loginProblem: undefined },
      second * 1000,
    )
  }
  return supply ?? expect.fail('there is no reading')
}
const actionAt = (second: number, ...supplies: Supply[]) =>
  decide(supplies, { batteryMinutes: 5, batteryPercent: 50 }, second * 1000).action

it.each<[string, string, ...Reading[]]>([
  ['mains power', 'run', [0, 'OL', 100]],
  ['a short outage', 'hold', [0, 'OB'], [299, 'OB DISCHRG']],
  ['a long outage', 'shut-down', [0, 'OB'], [300, 'OB']],
  ['two short outages', 'hold', [0, 'OB'], [200, 'OL'], [210, 'OB'], [400, 'OB']],
  ['a drained battery', 'shut-down', [0, 'OB', 49]],
  ['a low battery', 'power-off', [0, 'OB LB', 90]],
  ['a battery that is recharging', 'hold', [0, 'OL CHRG', 49]],
  ['a low battery on mains power', 'hold', [0, 'OL LB']],
  ['a calibration', 'hold', [0, 'OB CAL LB', 10]],
  [
    'a forced shutdown, even after the server has gone',
    'power-off',
    [0, 'OL'],
    [5, 'FSD OL'],
    [6, 'FSD OL'],
    [7, null],
  ],
  ['a forced shutdown from before the boot', 'run', [0, null], [5, 'FSD OL'], [10, 'FSD OL']],
  ['a short silence on battery', 'hold', [0, 'OB'], [5, null], [34, null]],
  ['a long silence on battery', 'power-off', [0, 'OB'], [5, null], [35, null]],
  ['a driver that restarts on battery', 'shut-down', [0, 'OB'], [299, 'WAIT'], [300, 'OB']],
  ['silence on mains power', 'run', [0, 'OL'], [5, null], [9999, null]],
  ['a server that is still booting', 'hold', [0, null], [179, null]],
  ['a server that stays silent after the boot', 'run', [0, null], [180, null]],
])('%s: %s', (_, action, ...readings) => {
  expect(actionAt(readings.at(-1)?.[0] ?? 0, supplyAfter(...readings))).toBe(action)
})

it('one good UPS of two is enough, unless its outlets are off', () => {
  const empty = supplyAfter([0, 'OB LB'])
  expect(actionAt(0, empty, supplyAfter([0, 'OL']))).toBe('run')
  expect(actionAt(0, empty, supplyAfter([0, 'OL OFF']))).toBe('power-off')
})

it('takes addresses as NUT writes them', () => {
  expect(parseUpsAddress(' rack-1@nas.example.org ')).toEqual({ name: 'rack-1', host: 'nas.example.org', port: 3493 })
  expect(parseUpsAddress('ups@[fd00::1]:3494')).toEqual({ name: 'ups', host: 'fd00::1', port: 3494 })
  for (const wrong of ['nas', 'ups@', 'a b@nas', 'ups\nFSD@nas', 'ups@nas:0'])
    expect(parseUpsAddress(wrong)).toHaveProperty('problem')
})
