import { ExecError, exec } from '../exec.ts'

/** The name of each offload in the output of ethtool, and in its arguments. */
const OFFLOADS = {
  tso: ['tcp-segmentation-offload', 'tso'],
  gso: ['generic-segmentation-offload', 'gso'],
  gro: ['generic-receive-offload', 'gro'],
  rxChecksum: ['rx-checksumming', 'rx'],
  txChecksum: ['tx-checksumming', 'tx'],
} as const
type Offload = keyof typeof OFFLOADS
const OFFLOAD_KEYS = Object.keys(OFFLOADS) as Offload[]

/** A value is undefined when the driver cannot change it. */
type Tuning = Partial<Record<Offload | 'eee', boolean | undefined> & Record<'rxRing' | 'txRing', number | undefined>>

/** An offload can be a group of features, which follow it indented. It is fixed when all of them are. */
function offloadIn(features: string, name: string): boolean | undefined {
  const [block = '', state] = new RegExp(`^${name}: (on|off).*(?:\\n\\t.*)*`, 'm').exec(features) ?? []
  const lines = block.split('\n')
  const isFixed = (lines.length > 1 ? lines.slice(1) : lines).every(line => line.endsWith('[fixed]'))
  return state === undefined || isFixed ? undefined : state === 'on'
}

/** Parses `ethtool --show-features`, `--show-ring` and `--show-eee`. */
export function parseTuning(features: string, rings: string, eee: string) {
  // The maximum comes first, then the current size.
  const sizes = (pattern: RegExp) => [...rings.matchAll(pattern)].map(([, size]) => Number(size))
  const [maxRxRing = null, rxRing] = sizes(/^RX:\s+([1-9]\d*)/gm)
  const [maxTxRing = null, txRing] = sizes(/^TX:\s+([1-9]\d*)/gm)
  const status = /EEE status: (enabled|disabled)/.exec(eee)?.[1]
  const current: Tuning = {
    ...Object.fromEntries(OFFLOAD_KEYS.map(key => [key, offloadIn(features, OFFLOADS[key][0])])),
    eee: status === undefined ? undefined : status === 'enabled',
    rxRing,
    txRing,
  }
  return { current, maxRxRing, maxTxRing }
}

/** Offloads, ring sizes and Energy-Efficient Ethernet of a network interface. */
export async function readTuning(name: string) {
  const show = async (option: string) => (await exec('ethtool', [option, name])).stdout
  // Drivers decline what they do not have with various errors.
  const unsupported = (error: unknown) => {
    if (error instanceof ExecError && error.exitCode !== null) return ''
    throw error
  }
  const outputs = await Promise.all([
    show('--show-features'),
    show('--show-ring').catch(unsupported),
    show('--show-eee').catch(unsupported),
  ])
  return parseTuning(...outputs)
}

/** Sets only the groups of values that differ from `current`: most changes take the link down for some seconds. */
export async function setTuning(name: string, wanted: Tuning, current: Tuning): Promise<void> {
  const set = async (option: string, words: [key: keyof Tuning, word: string][]) => {
    const given = words.filter(([key]) => wanted[key] !== undefined)
    if (given.every(([key]) => wanted[key] === current[key])) return
    const spelled = (value: unknown) => (typeof value === 'number' ? String(value) : value ? 'on' : 'off')
    await exec('ethtool', [option, name, ...given.flatMap(([key, word]) => [word, spelled(wanted[key])])])
  }
  await set(
    '--features',
    OFFLOAD_KEYS.map(key => [key, OFFLOADS[key][1]]),
  )
  await set('--set-ring', [
    ['rxRing', 'rx'],
    ['txRing', 'tx'],
  ])
  await set('--set-eee', [['eee', 'eee']])
}
