import { once } from 'node:events'
import { cachedByKey } from '../../core/lib/cached.ts'
import { ExecError, exec, start } from '../exec.ts'

/** nft(8): the kernel's packet filter. */

/** Bounds the effect of a change that the monitor has missed, such as one while it was starting. */
const LISTING_MS = 300_000
/** The monitor does not report that it is ready. */
const MONITOR_START_MS = 1_000

let isMonitored = false

const listings = cachedByKey(async table => {
  try {
    return (await exec('nft', ['--stateless', 'list', 'table', 'inet', table])).stdout
  } catch (error) {
    if (error instanceof ExecError && error.stderr.includes('No such file or directory')) return undefined
    throw error
  }
}, LISTING_MS)

/** Runs a script as one transaction. */
export async function run(script: string): Promise<void> {
  await exec('nft', ['-f', '-'], { input: script }).finally(() => listings.forget())
}

/** The rules of a table of the family `inet`; undefined when it does not exist. */
export function listTable(name: string): Promise<string | undefined> {
  if (!isMonitored) listings.forget()
  return listings(name)
}

/** The current elements of a set with single values. */
export async function elementsOf(table: string, set: string): Promise<string[]> {
  const { stdout } = await exec('nft', ['list', 'set', 'inet', table, set])
  const elements = /elements = {([^}]*)}/.exec(stdout)?.[1]?.split(',') ?? []
  return elements.map(element => element.trim().replace(/\s.*/s, '').replaceAll('"', ''))
}

/** While this runs, `listTable` starts a program only after the packet filter has changed. */
export async function monitor({ signal, connected }: { signal: AbortSignal; connected(): void }): Promise<void> {
  const child = start('nft', ['monitor'], { signal })
  child.stdout.on('data', () => listings.forget())
  child.stderr.resume()
  const starting = setTimeout(() => {
    listings.forget()
    isMonitored = true
    connected()
  }, MONITOR_START_MS)
  try {
    const [exitCode] = await once(child, 'close')
    // Without a code, a signal has ended it, as systemd does when it stops the service.
    if (exitCode !== null) throw new Error(`nft monitor has ended with exit code ${exitCode}`)
  } finally {
    clearTimeout(starting)
    isMonitored = false
  }
}
