import { randomUUID } from 'node:crypto'
import { type Duplex, duplexPair } from 'node:stream'
import { exec } from '../exec.ts'
import { listNames, readText } from '../files/files.ts'
import { mainPidOf, STOPPED_MS, STOPS_SOON, startConnected, stopTransient } from './transient-unit.ts'

export interface Shell {
  /** Destroying it ends the shell, and every process that was started in it. */
  stream: Duplex
  /** Possible once the shell has printed something. */
  resize(size: { columns: number; rows: number }): Promise<void>
}

/** socat provides the pseudoterminal, for which Node would need a native module. */
const COMMAND = ['socat', 'STDIO', 'EXEC:/bin/bash --login,pty,setsid,ctty,stderr'] as const

const PROPERTIES = [
  'Description=Host terminal',
  'User=root',
  // An interactive shell ignores SIGTERM: only socat gets that, and the rest is killed.
  'KillMode=mixed',
  'SuccessExitStatus=1 143',
  'IgnoreSIGPIPE=no',
  'StopPropagatedFrom=limiquantixd.service',
  STOPS_SOON,
]

/** The kernel lists the number of a pseudoterminal with the descriptor of its master. */
async function terminalOf(unit: string): Promise<string> {
  const directory = `/proc/${await mainPidOf(unit)}/fdinfo`
  for (const descriptor of await listNames(directory)) {
    const index = /^tty-index:\s*(\d+)/m.exec((await readText(`${directory}/${descriptor}`)) ?? '')?.[1]
    if (index !== undefined) return `/dev/pts/${index}`
  }
  throw new Error(`${unit} has no terminal`)
}

/** Starts a login shell of root in a transient unit, outside the confinement of this service. */
export function openRootShell(): Shell {
  const unit = `limiquantix-terminal-${randomUUID()}.service`
  const closed = new AbortController()
  const env = { TERM: 'xterm-256color' }
  const child = startConnected({ name: unit, properties: PROPERTIES, command: COMMAND, env }, closed.signal)
  child.stderr.resume()
  const [stream, ours] = duplexPair()
  child.stdout.pipe(ours).pipe(child.stdin)
  ours.on('error', () => {})
  child.once('error', error => stream.destroy(error))
  stream.once('close', () => {
    // Also ends a shell whose unit was not registered in time to be stopped.
    child.stdin.destroy()
    child.stdout.destroy()
    void Promise.allSettled([stopTransient(unit, STOPPED_MS)]).then(() => closed.abort())
  })
  return {
    stream,
    async resize({ columns, rows }) {
      await exec('stty', ['-F', await terminalOf(unit), 'columns', String(columns), 'rows', String(rows)])
    },
  }
}
