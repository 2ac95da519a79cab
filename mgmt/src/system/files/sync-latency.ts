import { randomBytes } from 'node:crypto'
import { open, unlink } from 'node:fs/promises'

const WRITES = 100
const MAX_MS = 3_000

/** The median time to append 4 KiB to a new file at `path` and flush it, as the log of a database does. */
export async function measureSyncMs(path: string): Promise<number> {
  await using file = await open(path, 'w', 0o600)
  await unlink(path)
  const block = randomBytes(4096)
  const times: number[] = []
  const end = performance.now() + MAX_MS
  do {
    await file.write(block)
    const began = performance.now()
    await file.datasync()
    times.push(performance.now() - began)
  } while (times.length < WRITES && performance.now() < end)
  return times.sort((a, b) => a - b)[Math.floor(times.length / 2)] ?? 0
}
