import type { Pool, PoolUpdate } from '../../../../mgmt/api-types.ts'
import { parseMonitors } from '../../../../mgmt/src/storage/types/ceph/access.rules.ts'
import { readExport } from '../../../../mgmt/src/storage/types/nfs/export.rules.ts'

/** The address of external storage (NFS, an existing Ceph cluster), as entered. */
export type PoolAddress =
  { type: 'nfs'; server: string; path: string } | { type: 'ceph'; monitors: string; key: string }

/** Null for a pool on disks of hosts. */
export function addressOf({ config: { source } }: Pool): PoolAddress | null {
  if (source?.type === 'nfs') return { type: 'nfs', server: source.server, path: source.path ?? '' }
  if (source?.type !== 'ceph' || source.monitors === undefined) return null
  return { type: 'ceph', monitors: source.monitors.join(', '), key: '' }
}

/** The part of a request that changes the address, or what is wrong with it. Nothing when it is the current one. */
export function addressChange(
  pool: Pool,
  address: PoolAddress | null,
): Pick<PoolUpdate, 'source' | 'key'> | { problem: string } {
  const { source } = pool.config
  if (address === null || JSON.stringify(address) === JSON.stringify(addressOf(pool))) return {}
  if (address.type === 'nfs' && source?.type === 'nfs') {
    const { server, path } = address
    const found = readExport(server, path)
    if ('problem' in found) return { problem: `Check the address: ${found.problem}.` }
    return { source: { ...source, server, path } }
  }
  if (address.type !== 'ceph' || source?.type !== 'ceph') return {}
  const monitors = parseMonitors(address.monitors)
  if ('problem' in monitors) return { problem: `Check the monitors: ${monitors.problem}.` }
  const { key } = address
  return { source: { ...source, monitors }, ...(key !== '' && { key }) }
}
