import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { start } from '../exec.ts'
import { type MemberPlace, type MemberRunner, memberConfig } from './member.config.ts'
import { claimData } from './member.data.ts'

export interface MemberProcess extends MemberRunner {
  /** Set while the member is running. */
  readonly pid: number | undefined
  /** The end of its output. */
  readonly output: string
}

/** The member as a child process, where there is no systemd: in development and in tests. */
export function processMember(program: string, place: MemberPlace): MemberProcess {
  let running: { child: ReturnType<typeof start>; ending: AbortController; ended: Promise<void> } | undefined
  let output = ''
  const keep = (chunk: Buffer) => {
    output = `${output}${chunk.toString()}`.slice(-4_000)
  }
  const ends: Pick<MemberRunner, 'stop' | 'erase'> = {
    async stop(how) {
      if (how?.immediately) running?.child.kill('SIGKILL')
      running?.ending.abort()
      await running?.ended
    },
    erase: () => rm(place.dataDir, { recursive: true, force: true }),
  }
  const dataDir = join(place.dataDir, 'member')
  return {
    ...ends,
    hasData: () => existsSync(dataDir),
    get pid() {
      return running?.child.pid
    },
    get output() {
      return output
    },
    async start(settings) {
      await claimData(place.dataDir, settings.listed, ends)
      if (running !== undefined) return
      await mkdir(place.dataDir, { recursive: true, mode: 0o700 })
      const file = join(place.dataDir, 'config.json')
      await writeFile(file, memberConfig(settings, { ...place, dataDir }))
      const ending = new AbortController()
      // The program is killed with this process, however that ends.
      const args = ['--pdeathsig', 'KILL', program, '--config-file', file]
      const child = start('setpriv', args, { signal: ending.signal })
      child.stdout.on('data', keep)
      child.stderr.on('data', keep)
      const ended = new Promise<void>(resolve => {
        child.on('close', () => {
          running = undefined
          resolve()
        })
        child.on('error', error => keep(Buffer.from(String(error))))
      })
      running = { child, ending, ended }
    },
    /** Members on one machine differ by port. */
    async setAddresses() {},
  }
}
