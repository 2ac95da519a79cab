import { setTimeout as pause } from 'node:timers/promises'
import type { StageContext } from '../system/context.ts'

/** As long as the journal buffers entries before it writes them (journald.conf(5), SyncIntervalSec=). */
const WINDOW_MS = 300_000
const SERVICE = 'limiquantixd'

interface Counters {
  at: number
  /** Bytes written to disks. */
  written: number
}

/** One reading of the kernel's counters. A single command, so that measuring costs little. */
async function counters(context: StageContext): Promise<Counters> {
  const disks = `awk '$3 ~ /^(vd[a-z]|sd[a-z]|nvme[0-9]+n[0-9]+)$/ { s += $10 } END { print s * 512 }' /proc/diskstats`
  const [uptime = '', written = ''] = (await context.run(`cut -d' ' -f1 /proc/uptime; ${disks}`)).split('\n')
  return { at: Number(uptime), written: Number(written) }
}

export interface IdleResult {
  seconds: number
  memoryUsedMiB: number
  serviceRssMiB: number
  writtenMBPerHour: number
}

/** Resources that the appliance uses without any requests. */
export async function measureIdle(context: StageContext): Promise<IdleResult> {
  // Data that the start-up still has in memory would be written in the window.
  await context.run('journalctl --sync && sync')
  const before = await counters(context)
  // The measurement is about idle time; there is no event to wait for.
  await pause(WINDOW_MS)
  const after = await counters(context)
  const seconds = after.at - before.at
  const memory = await context.run(`awk '/^(MemTotal|MemAvailable):/ { print $2 }' /proc/meminfo`)
  const [total = 0, available = 0] = memory.split('\n').map(Number)
  const rss = await context.run(
    `awk '/^VmRSS:/ { print $2 }' /proc/$(systemctl show ${SERVICE} --property=MainPID --value)/status`,
  )
  return {
    seconds,
    memoryUsedMiB: (total - available) / 1024,
    serviceRssMiB: Number(rss) / 1024,
    writtenMBPerHour: ((after.written - before.written) / 1e6 / seconds) * 3600,
  }
}
