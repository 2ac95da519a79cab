import { fileURLToPath } from 'node:url'
import { exec } from '../system/exec.ts'

/** Runs a script of `scripts/` that unpacks Debian packages the first time, and returns the path that it prints. */
export async function unpacked(script: string): Promise<string> {
  // With the mirror, the proxy and the cache that this machine uses.
  const env = Object.fromEntries(Object.entries(process.env).flatMap(([name, value]) => (value ? [[name, value]] : [])))
  const path = fileURLToPath(new URL(`../../../scripts/${script}`, import.meta.url))
  return (await exec(path, [], { timeoutMs: 300_000, env })).stdout.trim()
}
