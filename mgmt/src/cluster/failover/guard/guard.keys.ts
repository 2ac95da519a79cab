import { readFileSync } from 'node:fs'
import { uptime } from 'node:os'
import type { TlsFiles } from '../../../system/etcd/client.ts'
import { TIMES } from '../failover.rules.ts'
import { guardFiles } from './guard.files.ts'

/** What a key rotation needs of the guard, if one is running. */
export function guardKeys(runDir: string, tls: TlsFiles) {
  const files = guardFiles(runDir)
  return {
    /** The guard reads its copies again when a connection fails. */
    renew(): void {
      if (files.access.read() === undefined) return
      for (const name of ['ca', 'cert', 'key'] as const) files.writeTls(name, readFileSync(tls[name], 'utf8'))
    },
    /** Restarts of etcd in quick succession must not add up to an expired lease. */
    hasFreshLease(): boolean {
      const term = files.state.read()?.term
      return term === undefined || term.vmIds.length === 0 || uptime() * 1000 - term.since < 2 * TIMES.renewMs
    },
  }
}
export type GuardKeys = ReturnType<typeof guardKeys>
