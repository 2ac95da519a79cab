/** Counters in /proc for each device and resource, in bytes and seconds. Pure. */

/** USER_HZ, which is fixed on x86-64. */
const TICKS = 100
const CPU_MODES = ['user', 'nice', 'system', 'idle', 'iowait', 'irq', 'softirq', 'steal']

/** `/proc/stat` */
export function parseCpuModes(text: string) {
  const ticks = /^cpu +(.+)$/m.exec(text)?.[1]?.split(' ') ?? []
  return CPU_MODES.map((mode, index) => ({ mode, seconds: Number(ticks[index]) / TICKS }))
}

/** `/proc/net/dev` */
export const parseInterfaceCounters = (text: string) =>
  [...text.matchAll(/^ *([^\s:]+): *(.+)$/gm)].map(([, device = '', line = '']) => {
    const [rxBytes = 0, , rxErrors = 0, rxDrops = 0, , , , , txBytes = 0, , txErrors = 0, txDrops = 0] = line
      .split(/ +/)
      .map(Number)
    return { device, rxBytes, rxErrors, rxDrops, txBytes, txErrors, txDrops }
  })

/** A file in `/proc/pressure`: how long some tasks, and all tasks, have waited. */
export const parsePressure = (text: string) =>
  [...text.matchAll(/^(some|full) .*total=(\d+)$/gm)].map(([, tasks = '', total]) => ({
    tasks,
    seconds: Number(total) / 1e6,
  }))

/** `/proc/meminfo` */
export function parseSwap(text: string) {
  const bytes = (name: string) => Number(new RegExp(`^${name}: +(\\d+) kB$`, 'm').exec(text)?.[1] ?? 0) * 1024
  return { sizeBytes: bytes('SwapTotal'), usedBytes: bytes('SwapTotal') - bytes('SwapFree') }
}
