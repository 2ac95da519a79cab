import type { Virsh } from './virsh.ts'
import { isBusy, isNotRunning } from './virsh-error.ts'

/** virsh commands for the files of a running domain's disks, and for its memory. */

/** Saving memory takes as long as its size requires; QEMU under emulation is slow. */
const MEMORY_MS = 6 * 3600 * 1000
const SHORT_MS = 120_000

/** Switches the domain to the files that `xml` describes, which already exist, all at the same moment. */
export async function switchFiles(
  virsh: Virsh,
  domain: string,
  xml: string,
  { hasMemory, quiesce }: { hasMemory: boolean; quiesce: boolean },
): Promise<void> {
  const how = ['--no-metadata', '--atomic', '--reuse-external', hasMemory ? '--live' : '--disk-only']
  if (quiesce) how.push('--quiesce')
  await virsh.withFile(xml, file => virsh.alone('snapshot-create', [domain, file, ...how], { timeoutMs: MEMORY_MS }))
}

/** Aborts saving the domain's memory; `switchFiles` then fails. */
export async function abortMemory(virsh: Virsh, domain: string): Promise<void> {
  await virsh.alone('domjobabort', [domain], { timeoutMs: SHORT_MS })
}

/** True while libvirt takes a snapshot of the domain, for any client. */
export async function isSaving(virsh: Virsh, domain: string): Promise<boolean> {
  try {
    return /^Operation:\s*Snapshot/m.test(await virsh.alone('domjobinfo', [domain], { timeoutMs: SHORT_MS }))
  } catch (error) {
    if (isNotRunning(error)) return false
    // Where only disks are saved, the query waits for that.
    if (isBusy(error)) return true
    throw error
  }
}

/** The definition that was saved together with the memory. */
export async function savedXml(virsh: Virsh, memoryPath: string): Promise<string> {
  return await virsh.alone('save-image-dumpxml', [memoryPath, '--security-info'], { timeoutMs: SHORT_MS })
}

export async function restoreMemory(virsh: Virsh, memoryPath: string, xml: string): Promise<void> {
  await virsh.withFile(xml, file =>
    virsh.alone('restore', [memoryPath, '--xml', file, '--running'], { timeoutMs: MEMORY_MS }),
  )
}

/** Starts to merge `upper` into `lower`; when the guest writes to `upper` (`isActive`), a pivot has to end the job. */
export async function startMerge(
  virsh: Virsh,
  domain: string,
  merge: { target: string; upper: string; lower: string; isActive: boolean },
): Promise<void> {
  const { target, upper, lower, isActive } = merge
  const top = isActive ? ['--active'] : ['--top', upper]
  await virsh.alone('blockcommit', [domain, target, '--base', lower, ...top], { timeoutMs: SHORT_MS })
}

/** Progress of the job on a disk in bytes; undefined when there is none. */
export async function jobOf(
  virsh: Virsh,
  domain: string,
  target: string,
): Promise<{ done: number; total: number } | undefined> {
  const text = await virsh.alone('blockjob', [domain, target, '--raw'], { timeoutMs: SHORT_MS })
  const number = (name: string) => Number(new RegExp(`^\\s*${name}=(\\d+)`, 'm').exec(text)?.[1] ?? Number.NaN)
  const [done, total] = [number('cur'), number('end')]
  return Number.isNaN(done) || Number.isNaN(total) ? undefined : { done, total }
}

/** With `--async`, an abort does not wait for writes in progress. */
export async function endJob(
  virsh: Virsh,
  domain: string,
  target: string,
  ...how: ['--pivot'] | ['--abort'] | ['--abort', '--async']
): Promise<void> {
  await virsh.alone('blockjob', [domain, target, ...how], { timeoutMs: SHORT_MS })
}

/** Starts to copy a disk to the one that `xml` describes, which exists and has its size; a pivot has to end the job. */
export async function startCopy(
  virsh: Virsh,
  domain: string,
  target: string,
  xml: string,
  bytesPerSecond = 0,
): Promise<void> {
  // libvirt cannot continue the job when the domain is restarted, and requires a flag that accepts this.
  const how = ['--reuse-external', '--transient-job']
  if (bytesPerSecond > 0) how.push('--bandwidth', String(bytesPerSecond), '--bytes')
  await virsh.withFile(xml, file =>
    virsh.alone('blockcopy', [domain, target, '--xml', file, ...how], { timeoutMs: SHORT_MS }),
  )
}
