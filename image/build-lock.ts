import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './paths.ts'

/** Waits for other processes that build the same output, and blocks them until this is disposed. */
export async function buildLock(name: string): Promise<AsyncDisposable> {
  mkdirSync(join(ROOT, 'build'), { recursive: true })
  const holder = spawn('flock', [join(ROOT, `build/${name}.lock`), 'sh', '-c', 'echo mine; cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  await once(holder.stdout, 'data')
  return {
    async [Symbol.asyncDispose]() {
      holder.stdin.end()
      await once(holder, 'close')
    },
  }
}
