import { readFile } from 'node:fs/promises'
import { ExecError, exec } from '../exec.ts'

/** File systems that stay mounted, even while this service restarts: systemd units, which every process sees. */

export interface MountedAs {
  type: string
  options: readonly string[]
  timeoutMs?: number
  signal?: AbortSignal
}

const DEFAULT_TIMEOUT_MS = 30_000

/** The name of the unit that mounts at `path`, as `systemd-escape --path` writes it. */
export function mountUnitOf(path: string): string {
  const parts = path.split('/').filter(part => part !== '')
  const escaped = parts.map(part =>
    part.replace(/[^A-Za-z0-9:_.]|^\./g, character => {
      const codes = [...Buffer.from(character)].map(code => code.toString(16).padStart(2, '0'))
      return codes.map(code => `\\x${code}`).join('')
    }),
  )
  return `${escaped.join('-')}.mount`
}

/** Whether something is mounted at `path`. Never touches the file system there, which may hang. */
export async function isMounted(path: string): Promise<boolean> {
  const table = await readFile('/proc/self/mountinfo', 'utf8')
  return table.split('\n').some(line => line.split(' ')[4] === path)
}

/** What is mounted at `path`, such as `nas:/srv/vms`; undefined for nothing. */
export async function mountedFrom(path: string): Promise<string | undefined> {
  const table = await readFile('/proc/self/mountinfo', 'utf8')
  const line = table.split('\n').findLast(each => each.split(' ')[4] === path)
  const name = line?.split(' - ')[1]?.split(' ')[1]
  return name?.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)))
}

/** Mounts `what` at `path`, which is created when it is missing. Rejects with the messages of mount(8). */
export async function mountAt(path: string, what: string, { type, options, ...use }: MountedAs): Promise<void> {
  const timeoutMs = use.timeoutMs ?? DEFAULT_TIMEOUT_MS
  const properties = [
    `TimeoutSec=${Math.ceil(timeoutMs / 1000)}`,
    // Neither programs with open files there nor an unreachable server prevent the unmount.
    'LazyUnmount=yes',
    'ForceUnmount=yes',
    // At shutdown, guests stop first, and the network last.
    'Before=libvirt-guests.service',
    'After=openvswitch-switch.service',
  ]
  // Otherwise systemd orders a local file system before the network. To break that cycle, it would take the network down
  // before the guests.
  const all = ['nfs', 'cifs'].includes(type) ? options : [...options, 'nofail']
  await exec(
    'systemd-mount',
    [
      ...['--quiet', '--collect', '--fsck=no', `--type=${type}`, `--options=${all.join(',')}`],
      ...properties.map(each => `--property=${each}`),
      ...['--', what, path],
    ],
    { timeoutMs: timeoutMs + 5_000, ...(use.signal && { signal: use.signal }) },
  )
}

/** Exit code of systemctl for an unknown unit. */
const NOT_LOADED = 5

/** Unmounts the file system at `path`; a missing one is not an error. */
export async function unmountAt(path: string): Promise<void> {
  try {
    await exec('systemctl', ['stop', mountUnitOf(path)])
  } catch (error) {
    if (!(error instanceof ExecError) || error.exitCode !== NOT_LOADED) throw error
  }
}
