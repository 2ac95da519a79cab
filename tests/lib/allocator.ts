import { readFileSync } from 'node:fs'
import { inRepo } from './paths.ts'

const UNIT = 'rootfs-overlay/usr/lib/systemd/system/limiquantixd.service'

/** The settings of `malloc` that the service has on a host, as environment variables. */
export function allocatorSettings(): Record<string, string> {
  const lines = readFileSync(inRepo(UNIT), 'utf8').matchAll(/^Environment=(MALLOC_\w+)=(.*)$/gm)
  return Object.fromEntries([...lines].map(([, name, value]) => [name, value]))
}
