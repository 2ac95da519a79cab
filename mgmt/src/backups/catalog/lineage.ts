import { inSlices, mapInSlices } from '../../core/lib/in-slices.ts'
import type { BackupContext } from '../backup.context.ts'
import type { Backup, BackupInstallation } from './backup.schema.ts'
import { type Here, lineageIn } from './lineage.rules.ts'

type Context = Pick<BackupContext, 'ports' | 'store'>

/** The cluster, or this host while it is standalone. */
export async function thisInstallation({ ports }: Context): Promise<BackupInstallation> {
  const { id, hostId, name } = await ports.cluster.get()
  return { id: id ?? hostId, name }
}

export const hereFor = async ({ store }: Context, installationId: string, vmId: string): Promise<Here> => ({
  installationId,
  vmCreatedAt: (await store.vms.get(vmId))?.createdAt,
  now: Date.now(),
})

/** For the backups of one target. It is not cached with them, because it changes with the VMs. */
export async function withLineage(context: Context, backups: readonly Backup[]): Promise<Backup[]> {
  const { id } = await thisInstallation(context)
  const rules = new Map<string, ReturnType<typeof lineageIn>>()
  for await (const [vmId, ofVm] of inSlices(
    Map.groupBy(backups, each => each.vmId),
    100,
  ))
    rules.set(vmId, lineageIn(ofVm, await hereFor(context, id, vmId)))
  return await mapInSlices(backups, 2_000, backup => ({ ...backup, lineage: rules.get(backup.vmId)?.(backup) }))
}
