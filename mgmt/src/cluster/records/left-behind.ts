import { backupBehindVmRecord, targetKind } from '../../backups/backup.kind.ts'
import { declarationOf, isKind } from '../../core/kinds/registry.ts'
import { configOf, kindOf, pathOf, type RawRecord, scopeOf } from '../../core/kinds/scope.rules.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { secretFieldsOf } from '../../core/secrets/fields.ts'
import { isForAll, ownerOf, withFollowers } from './shared-records.ts'
import { leftInSharedPools } from './shared-volumes.ts'
import { isVm, partsOf } from './vm-parts.rules.ts'

/** What a host deletes from its own store when it leaves its cluster, or learns of its removal (ADR 219). */

function staysInCluster(record: RawRecord): boolean {
  const declaration = declarationOf(pathOf(record))
  if (declaration?.scope !== 'shared' && declaration?.scope !== 'installation') return false
  const hasSecrets = isKind(declaration) ? declaration.secrets !== undefined : secretFieldsOf(record.value).length > 0
  return declaration.staysInCluster ?? hasSecrets
}

/** The paths of what a record of this host cannot work without. */
function neededBy(record: RawRecord): string[] {
  if (declarationOf(pathOf(record)) === backupBehindVmRecord)
    return [`${targetKind.name}/${tryParseStored(backupBehindVmRecord.schema, record.value)?.targetId}`]
  const kind = scopeOf(record) === 'owner' ? kindOf(record) : undefined
  const config = kind && configOf(kind, record.value)
  if (config === undefined) return []
  const references = Object.values(kind?.references ?? {}).filter(({ weak }) => !weak)
  return references.flatMap(({ to, ids }) => ids(config).map(id => `${to}/${id}`))
}

/** Its backups leave with the host, which could not read them without the passphrase. */
function isTargetOn(hostId: string, record: RawRecord, records: readonly RawRecord[]): boolean {
  const location = record.kind === targetKind.name ? configOf(targetKind, record.value)?.location : undefined
  if (location?.type === 'usb') return location.hostId === hostId
  return (
    location?.type === 'pool' &&
    records.some(pool => pool.id === location.poolId && ownerOf(pool) === hostId && !isForAll(pool))
  )
}

/** The cluster's tokens, backup jobs, and secrets for other systems, except those that the host's own resources need. */
export function clustersOwn(records: readonly RawRecord[], hostId: string): RawRecord[] {
  const needed = new Set(records.flatMap(neededBy))
  const isKept = (record: RawRecord) => needed.has(pathOf(record)) || isTargetOn(hostId, record, records)
  return withFollowers(
    records.filter(record => staysInCluster(record) && !isKept(record)),
    records,
  )
}

/** These VMs with their snapshots, and their volumes in shared pools. */
export function partsOfVms(records: readonly RawRecord[], hostId: string, vmIds: readonly string[]): RawRecord[] {
  const paths = new Set(vmIds.map(id => `vms/${id}`))
  const taken = records.filter(record =>
    (isVm(record) ? [pathOf(record)] : partsOf(record)).some(path => paths.has(path)),
  )
  const parts = new Set(taken.flatMap(partsOf))
  const volumes = leftInSharedPools(records, hostId, hostId).filter(volume => parts.has(pathOf(volume)))
  return withFollowers([...taken, ...volumes], records)
}
