import { readFile, writeFile } from 'node:fs/promises'

/** Kernel same-page merging, through sysfs (the kernel's admin-guide/mm/ksm.rst). */

const KSM = '/sys/kernel/mm/ksm'
const PAGES_PER_MIB = 256

const read = async (name: string) => Number(await readFile(`${KSM}/${name}`, 'utf8'))

export async function readKsm(): Promise<{ isRunning: boolean; savedMiB: number }> {
  return { isRunning: (await read('run')) === 1, savedMiB: Math.round((await read('pages_sharing')) / PAGES_PER_MIB) }
}

export async function runKsm(isRunning: boolean): Promise<void> {
  // The kernel adapts its speed to the memory that it has to scan. The default of 20 MB/s would take hours on a server.
  if (isRunning) await writeFile(`${KSM}/advisor_mode`, 'scan-time')
  await writeFile(`${KSM}/run`, isRunning ? '1' : '0')
}
