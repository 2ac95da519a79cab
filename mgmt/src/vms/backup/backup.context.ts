import type { RepositoryPort } from '../../backups/repository.port.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import type { Ask } from '../guest/agent.ts'
import type { GuestService } from '../guest/guest.service.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { BackupRef } from './backup.port.ts'

/** Shared by backing up and restoring. */
export interface BackupContext
  extends PowerContext,
    Pick<
      VmContext,
      | 'own'
      | 'view'
      | 'powerOf'
      | 'virtualisation'
      | 'presets'
      | 'hooks'
      | 'forget'
      | 'hasAgent'
      | 'edit'
      | 'follow'
      | 'belongings'
    > {
  readonly networks: Pick<NetworkPort, 'attachment'>
  readonly guests: Pick<GuestService, 'freeze' | 'thaw'>
  agentOf(vmId: string): Ask
  repositories(): RepositoryPort
  /** Releases the capture of a VM in the background, until that succeeds. */
  releaseLater(vmId: string): void
  /** Resolves when the temporary VMs and exports that a crash has left are gone. Throws without the hypervisor. */
  whenRecovered(): Promise<void>
}

/** Never rejects: the failure of the restore is what the user has to see. */
export const noteDamage = (context: BackupContext, { targetId, backupId }: BackupRef, packs: string[]): Promise<void> =>
  context
    .repositories()
    .noteUnreadable(targetId, packs, backupId)
    .catch(error => context.core.log.warn({ err: error }, 'the damage to a backup was not recorded'))

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
