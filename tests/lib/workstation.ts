import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ApiClient } from './api.ts'
import { pin } from './tls.ts'
import { until } from './wait.ts'

/** The variables with which `lqx` needs no login, for a new token. */
export async function lqxVariables(api: ApiClient, role = 'administrator') {
  const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: `lqx-${role}`, role })
  return { LQX_URL: api.url, LQX_TOKEN: secret, LQX_FINGERPRINT: (await pin(api.url)).certificate.fingerprint256 }
}

/** A user's shell outside the checkout, with its own home directory and the system's Node.js. */
export class Workstation implements Disposable {
  readonly home = mkdtempSync(join(tmpdir(), 'lqx-workstation-'))
  readonly env: NodeJS.ProcessEnv
  private readonly ending = new AbortController()

  constructor() {
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_registry)|LQX_|XDG_|NODE_)/.test(name),
    )
    const path = process.env.PATH?.split(':').filter(directory => !directory.includes('node_modules')) ?? []
    this.env = { ...Object.fromEntries(inherited), HOME: this.home, PATH: [join(this.home, 'bin'), ...path].join(':') }
  }

  write(name: string, content: string | Buffer): void {
    writeFileSync(join(this.home, name), content)
  }

  /** Starts a script, and lets the test read and type. */
  start(script: string, env: NodeJS.ProcessEnv = {}) {
    const options = { cwd: this.home, env: { ...this.env, ...env }, signal: this.ending.signal }
    const child = spawn('bash', ['--norc', '-eo', 'pipefail', '-c', script], options)
    const output = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', text => {
        output[name] += text
      })
    }
    child.on('error', error => {
      output.stderr += error.message
    })
    const ended = new Promise<typeof output & { code: number | null }>(resolve =>
      child.on('close', code => resolve({ ...output, code })),
    )
    const shows = (text: string, deadlineMs = 60_000) =>
      until(`it shows "${text}"`, async () => (output.stdout + output.stderr).includes(text), {
        deadlineMs,
        everyMs: 50,
      }).catch(cause => {
        throw new Error(`${script}:\n${output.stdout}${output.stderr}`, { cause })
      })
    return { child, ended, shows, type: (text: string) => child.stdin.write(text) }
  }

  onTerminal(command: string) {
    return this.start('exec script --quiet --return --command "$COMMAND" /dev/null', { COMMAND: command })
  }

  attempt(script: string, env?: NodeJS.ProcessEnv) {
    const { child, ended } = this.start(script, env)
    child.stdin.end()
    return ended
  }

  /** The output of a script that must succeed. */
  async run(script: string, env?: NodeJS.ProcessEnv): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script, env)
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${stdout}${stderr}`)
    return stdout.trimEnd()
  }

  /** With the real home directory, which has npm's settings and cache. */
  async install(source: string): Promise<void> {
    await this.run('npm install -g --prefix "$PWD" --no-audit --no-update-notifier "$SOURCE"', {
      SOURCE: source,
      HOME: homedir(),
      // Only here: with extra CAs, Node.js parses all of the system's at every start.
      NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS,
    })
  }

  async installFrom(api: ApiClient): Promise<void> {
    this.write('lqx.tgz', (await api.as().call('GET', '/downloads/lqx.tgz')).bytes)
    await this.install('./lqx.tgz')
  }

  [Symbol.dispose](): void {
    this.ending.abort()
    rmSync(this.home, { recursive: true, force: true })
  }
}
