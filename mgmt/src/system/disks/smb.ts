import { readFile } from 'node:fs/promises'
import { runOutside } from '../systemd/run-outside.ts'

const CHECK_MS = 30_000

/** Mounts a share where nothing else sees it. Unlike a mount unit, this rejects with the messages of mount.cifs. */
export async function tryShare(device: string, options: readonly string[], signal: AbortSignal): Promise<void> {
  await runOutside('mount', ['--types', 'cifs', '--options', options.join(','), '--', device, '/mnt'], {
    capabilities: ['CAP_SYS_ADMIN', 'CAP_DAC_OVERRIDE', 'CAP_DAC_READ_SEARCH'],
    network: true,
    timeoutMs: CHECK_MS,
    signal,
  })
}

/** The kernel's report of its connections and logins; empty until the first share is mounted. */
export const readConnections = (): Promise<string> => readFile('/proc/fs/cifs/DebugData', 'utf8').catch(() => '')
