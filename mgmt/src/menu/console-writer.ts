import { mkdir, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Workers } from '../core/workers/workers.ts'
import { type ConsoleFacts, consoleText } from './console-text.ts'

export interface ConsoleWriterOptions {
  /** File that a unit copies to tty1 and the serial console whenever it changes. */
  path: string
  /** The current facts; cheap, called every few seconds. */
  facts(): ConsoleFacts
  workers: Workers
  /** Milliseconds between two checks. */
  intervalMs?: number
  /** Minimum time between updates of CPU and memory usage alone: serial consoles are slow, and often logged. */
  usageMs?: number
}

export interface ConsoleWriter {
  /** Writes changes now, for example after the setup, or with a new certificate or address. */
  refresh(): Promise<void>
  /** Writes that the service is not running, and stops. */
  close(): Promise<void>
}

/** Keeps the console file up to date. The service works without it, so neither method rejects. */
export function startConsoleWriter(options: ConsoleWriterOptions): ConsoleWriter {
  const { path, facts, intervalMs = 5000, usageMs = 300_000 } = options
  let written = ''
  let writtenCore = ''
  let usageAt = 0

  /** Atomic, so that readers never see half of a text and the unit that watches the file starts once. */
  const replace = async (text: string) => {
    await mkdir(dirname(path), { recursive: true })
    await writeFile(`${path}.new`, text, { mode: 0o600 })
    await rename(`${path}.new`, path)
  }

  const writeIfDifferent = async (now: ConsoleFacts) => {
    const text = consoleText(now)
    const core = consoleText({ ...now, cpuPercent: 0, memoryUsedBytes: 0 })
    if (text === written || (core === writtenCore && Date.now() - usageAt < usageMs)) return
    await replace(text)
    written = text
    writtenCore = core
    usageAt = Date.now()
  }

  const workers = options.workers.group()
  const { run } = workers.add('console-text', {
    title: 'Updating the console screen',
    everyMs: intervalMs,
    atOnce: true,
    run: () => writeIfDifferent(facts()),
  })

  return {
    refresh: () => run().catch(() => {}),
    async close() {
      await workers.close()
      await writeIfDifferent({ ...facts(), state: 'stopped' }).catch(() => {})
    },
  }
}
