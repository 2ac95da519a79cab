import type { TunableInterface, TuningConfig, TuningValues } from './tuning.schema.ts'

export type TuningKey = keyof TuningValues

export const TUNING_LABELS: Record<TuningKey, string> = {
  tso: 'TSO',
  gso: 'GSO',
  gro: 'GRO',
  rxChecksum: 'RX checksum',
  txChecksum: 'TX checksum',
  eee: 'EEE',
  rxRing: 'RX ring',
  txRing: 'TX ring',
}
export const TUNING_KEYS = Object.keys(TUNING_LABELS) as TuningKey[]

export const showValue = (value: boolean | number): string =>
  typeof value === 'number' ? String(value) : value ? 'on' : 'off'

/** The values of `wanted` that the interface does not have. */
export const differing = (wanted: TuningValues, current: TuningValues): TuningKey[] =>
  TUNING_KEYS.filter(key => wanted[key] !== undefined && wanted[key] !== current[key])

/** All values that an interface should have. The kernel disables TSO together with the checksum offload that it needs. */
export function targetOf(defaults: TuningValues, wanted: TuningValues = {}): TuningValues {
  const target: TuningValues = Object.fromEntries(TUNING_KEYS.map(key => [key, wanted[key] ?? defaults[key]]))
  return target.tso && target.txChecksum === false ? { ...target, tso: false } : target
}

/** Why an interface cannot have these values; undefined when it can. */
export function whyNotTune(
  wanted: TuningConfig['interfaces'][number],
  present: readonly TunableInterface[],
): string | undefined {
  const { name, rxRing = 0, txRing = 0 } = wanted
  const found = present.find(each => each.name === name)
  if (found === undefined) return `There is no network interface ${name}.`
  const fixed = TUNING_KEYS.find(key => wanted[key] !== undefined && found.current[key] === undefined)
  if (fixed !== undefined) return `The driver of ${name} cannot change ${TUNING_LABELS[fixed]}.`
  if (rxRing > (found.maxRxRing ?? 0)) return `The RX ring of ${name} has at most ${found.maxRxRing} entries.`
  if (txRing > (found.maxTxRing ?? 0)) return `The TX ring of ${name} has at most ${found.maxTxRing} entries.`
  return wanted.tso && wanted.txChecksum === false ? 'TSO needs the TX checksum offload.' : undefined
}
