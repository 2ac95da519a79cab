import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { exec } from '../system/exec.ts'
import { freePorts } from './ports.ts'

/**
 * Debian's tinyproxy on loopback, which requires the user `ada` with this password. It reaches only servers on loopback,
 * and `settings` are further lines of its configuration.
 */
export async function tinyproxy(password: string, settings: readonly string[] = []) {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-proxy-'))
  const [config, log, filter] = [join(directory, 'config'), join(directory, 'log'), join(directory, 'filter')]
  const [port = 0] = await freePorts(1)
  await writeFile(filter, '^127\\.0\\.0\\.1$\n')
  const lines = [`Port ${port}`, 'Listen 127.0.0.1', `LogFile "${log}"`, `BasicAuth ada ${password}`]
  await writeFile(config, [...lines, `Filter "${filter}"`, 'FilterDefaultDeny Yes', ...settings, ''].join('\n'))
  const stop = new AbortController()
  const ended = exec('tinyproxy', ['-d', '-c', config], { signal: stop.signal, timeoutMs: 3_600_000 })
  const logged = () => readFile(log, 'utf8').catch(() => '')
  const isListening = async () => expect(await logged()).toContain('Accepting connections')
  await Promise.race([ended, vi.waitFor(isListening, 30_000)])
  return {
    port,
    url: `http://127.0.0.1:${port}`,
    /** The method and the target of each request so far. */
    requests: async () => [...(await logged()).matchAll(/Request \(.*?\): (\S+ \S+)/g)].map(([, request]) => request),
    async [Symbol.asyncDispose]() {
      stop.abort()
      await ended.catch(() => {})
      await rm(directory, { recursive: true })
    },
  }
}
