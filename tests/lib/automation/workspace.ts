import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { unpacked } from '../../../mgmt/src/testing/debian-tools.ts'
import type { ApiClient } from '../api.ts'
import { inRepo } from '../paths.ts'

export type Environment = Record<string, string>

export interface Ended {
  status: number | null
  stdout: string
  /** Both streams, in one line: the tools wrap their messages. */
  output: string
}

/** A lab has no way out, so its global setup calls this first. */
export const fetchAutomationTools = (): Promise<string> => unpacked('automation-tools.sh')

/** The variables with which a user reaches this host, with a new token. */
export async function accessTo(api: ApiClient) {
  const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'tests', role: 'administrator' })
  return { LQX_URL: api.url, LQX_TOKEN: secret, LQX_FINGERPRINT: api.pinned.certificate.fingerprint256 }
}

/** The code block of a text that begins with the comment `# NAME`. */
export function exampleIn(markdown: string, name: string): string {
  const found = markdown.split(/^```.*\n/m).find(block => block.startsWith(`# ${name}\n`))
  if (found === undefined) throw new Error(`the page has no example ${name}`)
  return found
}

/** The same in a page of the manual. */
export const exampleOf = (page: string, name: string): string =>
  exampleIn(readFileSync(inRepo(`docs/${page}.md`), 'utf8'), name)

/** A user's directory, which is also their home. Programs inherit nothing from this computer. */
export class Workspace implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'lqx-user-'))
  readonly env: Environment

  constructor(tools: string, env: Environment = {}) {
    const PATH = [tools, dirname(process.execPath), '/usr/bin', '/bin'].join(':')
    this.env = { PATH, HOME: this.directory, LC_ALL: 'C.UTF-8', CHECKPOINT_DISABLE: '1', ...env }
  }

  path(name: string): string {
    return join(this.directory, name)
  }

  write(name: string, content: string | Buffer): string {
    writeFileSync(this.path(name), content)
    return this.path(name)
  }

  start(program: string, args: string[], env: Environment = {}): { child: ChildProcess; ended: Promise<Ended> } {
    const child = spawn(program, args, {
      cwd: this.directory,
      env: { ...this.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 580_000,
      killSignal: 'SIGKILL',
    })
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    return {
      child,
      ended: ended.then(([stdout, stderr, [status]]) => ({
        status,
        stdout,
        output: (stdout + stderr).replace(/\s+/g, ' '),
      })),
    }
  }

  async run(program: string, args: string[], env: Environment = {}): Promise<Ended> {
    const ended = await this.start(program, args, env).ended
    if (ended.status !== 0)
      throw new Error(
        `${program} ${args.join(' ')}: ${ended.status}\n${ended.output.replace(/^.*?(?=Error: |fatal: )/, '').slice(0, 5000)}`,
      )
    return ended
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true })
  }
}
