import type { RepositoryPort } from '../../backups/repository.port.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import type { Ask } from '../guest/agent.ts'
import type { GuestService } from '../guest/guest.service.ts'
import { remainingDisks } from '../lifecycle/vm.spec.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import type { BackupDisk } from './driver/backup.driver.ts'
import type { StandbyStates } from './standby/state.ts'

/** Shared by backing up and restoring. */
export interface BackupContext extends VmContext {
  readonly networks: Pick<NetworkPort, 'attachment'>
  readonly guests: Pick<GuestService, 'freeze' | 'thaw'>
  readonly standbys: StandbyStates
  agentOf(vmId: string): Ask
  repositories(): RepositoryPort
}

/** From the random part of its id: `vda` may be another disk in the next backup. */
export const diskName = (diskId: string): string => `disk-${diskId.slice(-8)}`

export const disksOf = ({ tools }: VmContext, { config }: StoredVm): Promise<BackupDisk[]> =>
  Promise.all(
    remainingDisks(config).map(async ({ id, volumeId }) => {
      const { path, format } = await tools.storage.volumeForVm(volumeId)
      return { id, name: diskName(id), file: { path, format } }
    }),
  )

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
