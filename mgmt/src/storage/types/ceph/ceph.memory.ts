import { totalmem } from 'node:os'
import { memoryPerDisk } from '../../../host/memory/ceph-memory.rules.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { readText } from '../../../system/files/files.ts'
import { withMemoryTarget } from './config.rules.ts'

/** Keeps the memory target of this host's OSDs in line with their number. The returned function is idempotent. */
export function memoryUpkeep() {
  /** The targets that running OSDs have confirmed. */
  const confirmed = new Map<daemons.Daemon, number>()
  return async (): Promise<void> => {
    const osds = (await daemons.daemonsHere()).filter(name => name.startsWith('osd.'))
    const text = await readText(daemons.CONFIG)
    if (text === undefined || osds.length === 0) return
    const bytes = memoryPerDisk(totalmem(), osds.length)
    const wanted = withMemoryTarget(text, bytes)
    if (wanted !== text) await daemons.writeSecret(daemons.CONFIG, wanted)
    // A new disk may get the number of a removed one.
    for (const osd of confirmed.keys()) if (!osds.includes(osd)) confirmed.delete(osd)
    // The file takes precedence over the settings in the monitors, and an OSD reads it only when it starts.
    for (const osd of osds)
      if (confirmed.get(osd) !== bytes && (await daemons.setOption(osd, 'osd_memory_target', bytes)))
        confirmed.set(osd, bytes)
  }
}
