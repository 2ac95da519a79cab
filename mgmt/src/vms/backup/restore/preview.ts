import type { VmRestorePreview } from '../../../backups/catalog/restore.schema.ts'
import { invalidField } from '../../../core/api/invalid-field.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { kindsNamed } from '../../../core/kinds/registry.ts'
import { formatSize } from '../../../core/lib/size.ts'
import type { Loss } from '../../../core/loss/loss.schema.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import type { BackupContext } from '../backup.context.ts'
import { type Manifest, volumeIn } from '../contents.rules.ts'
import type { Names } from './differences.rules.ts'
import type { PlannedDisk } from './volumes.ts'

/** What a restore as a new VM and one in place both say and check before they start. */

/** A restore that has passed all checks, and has changed nothing yet. */
export interface PlannedRestore {
  preview: VmRestorePreview
  start(): Promise<{ task: Task; vmId: string }>
}

/** Today's name of what the configs refer to, or else the one in the backup. */
export async function namesIn({ core }: BackupContext, manifest: Manifest, configs: VmConfig[]): Promise<Names> {
  const names = new Map([
    ...Object.entries(manifest.networks),
    ...(manifest.folders ?? []).map(({ id, name }) => [id, name] as const),
    ...manifest.config.disks.map(({ id }) => [id, volumeIn(manifest, id).name] as const),
  ])
  const lookUp = async (collection: string, id: string | null | undefined, key = id) => {
    for (const kind of id && key ? kindsNamed(collection) : []) {
      const header = await readKind(core.store, kind).header(id ?? '')
      if (header !== undefined) names.set(key ?? '', header.name)
    }
  }
  for (const config of configs) {
    await lookUp('folders', config.folderId)
    await lookUp('resource-pools', config.resourcePoolId)
    for (const id of [config.cdromImageId, config.driversImageId]) await lookUp('images', id)
    for (const { networkId } of config.nics) await lookUp('networks', networkId)
    for (const { id, volumeId } of config.disks) await lookUp('volumes', volumeId, id)
  }
  return names
}

/** Refuses disks whose pool the request has to name, and says how the volumes of the others differ. */
export function checkDisks(disks: readonly PlannedDisk[]): string[] {
  return disks.flatMap(({ former, pool, problem, sizeBytes, provisioning }) => {
    if (problem) throw invalidField('poolId', `${problem} Choose another for the disk ${former.name}.`)
    const isElsewhere = pool?.name !== former.pool.name && !(pool?.isLocalStorage && former.pool.isLocalStorage)
    return [
      isElsewhere && `pool: ${former.pool.name ?? 'an unknown one'} becomes ${pool?.name}`,
      former.sizeBytes !== sizeBytes && `size: ${formatSize(former.sizeBytes)} becomes ${formatSize(sizeBytes)}`,
      former.provisioning !== provisioning && `provisioning: ${former.provisioning} becomes ${provisioning}`,
    ].flatMap(text => (text ? `Disk ${former.name}, ${text}` : []))
  })
}

export function encryptionLosses({ id, name }: Manifest, disks: readonly PlannedDisk[]): Loss[] {
  return disks
    .filter(({ former, pool }) => former.pool.isEncrypted && !pool?.isEncrypted)
    .map(({ former, pool }) => ({
      kind: 'encryption',
      resource: { kind: 'vms', id, name },
      message: `The disk "${former.name}" of "${name}" would be restored to the pool "${pool?.name}", which is not encrypted.`,
    }))
}
