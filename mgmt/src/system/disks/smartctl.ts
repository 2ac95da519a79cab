import { join } from 'node:path'
import { measure, modifiedAt, readText } from '../files/files.ts'
import { startUnit } from '../systemd/systemctl.ts'
import { parseSmart, type SmartReport } from './smartctl.parse.ts'

/** Output directory of the unit `limiquantix-smart@<disk>.service`. */
const REPORTS = '/run/limiquantix/smart'
const DISK = /^[a-z][a-z0-9]{1,31}$/

/**
 * The health report of a disk, at most `maxAgeMs` old. smartctl runs in a separate unit, because it needs direct access
 * to disks. Undefined when the disk has no report.
 */
export async function smartReport(disk: string, maxAgeMs: number, dir = REPORTS): Promise<SmartReport | undefined> {
  if (!DISK.test(disk)) return undefined
  const path = join(dir, `${disk}.json`)
  const current = await modifiedAt(path)
  if (current === undefined || Date.now() - current > maxAgeMs) await startUnit(`limiquantix-smart@${disk}.service`)
  const size = (await measure(path))?.sizeBytes ?? 0
  if (size === 0 || size > 4 * 1024 * 1024) return undefined
  return parseSmart((await readText(path)) ?? '')
}
