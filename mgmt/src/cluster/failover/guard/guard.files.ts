import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Endpoint, TlsFiles } from '../../../system/etcd/client.ts'
import type { GuardState, Order } from './guard.rules.ts'

/** How the guard finds the records of its host in etcd. */
export interface EtcdAccess {
  /** Every address of every voting host. */
  readonly endpoints: readonly Endpoint[]
  readonly leaseKey: string
  /** Followed by the id of a VM. */
  readonly vmKeyPrefix: string
}

function textFile(path: string) {
  const read = (): string | undefined => {
    try {
      return readFileSync(path, 'utf8')
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
      throw error
    }
  }
  return {
    read,
    write(text: string | undefined): void {
      if (text === read()) return
      if (text === undefined) return void rmSync(path)
      writeFileSync(`${path}.new`, text, { mode: 0o600 })
      renameSync(`${path}.new`, path)
    },
  }
}

/** Both ends are the same executable, and the files do not outlast a reboot, so their content is not validated. */
function jsonFile<T>(path: string) {
  const { read, write } = textFile(path)
  return {
    read: (): T | undefined => JSON.parse(read() ?? 'null') ?? undefined,
    write: (value: T | undefined): void => write(JSON.stringify(value)),
  }
}

/** What the service and the guard exchange. The files are in memory, so both use them synchronously. */
export function guardFiles(runDir: string) {
  const directory = join(runDir, 'guard')
  const at = (name: string) => join(directory, name)
  /** Copies, because the guard must not depend on the system disk. */
  const tls: TlsFiles = { ca: at('ca.pem'), cert: at('cert.pem'), key: at('key.pem') }
  return {
    create: (): void => void mkdirSync(directory, { recursive: true, mode: 0o700 }),
    remove: (): void => rmSync(directory, { recursive: true, force: true }),
    tls,
    writeTls: (name: keyof TlsFiles, pem: string): void => textFile(tls[name]).write(pem),
    access: jsonFile<EtcdAccess>(at('etcd.json')),
    order: jsonFile<Order>(at('order.json')),
    heartbeat: jsonFile<number>(at('heartbeat')),
    state: jsonFile<GuardState>(at('state.json')),
  }
}
