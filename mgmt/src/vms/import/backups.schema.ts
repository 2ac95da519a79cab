import { z } from 'zod'
import { Id, listOf } from '../../core/api/common.schema.ts'

export const ProxmoxBackup = z.strictObject({
  file: z.string(),
  vmid: z.number().int().meta({ description: 'the number of the VM in Proxmox' }),
  time: z.string().meta({ description: 'in the time zone of the Proxmox host' }),
  name: z.string().meta({ description: 'of the VM that an import creates' }),
  networks: z.array(z.string()).meta({ description: 'its bridges, with their VLAN as in `vmbr0.20`' }),
  isImported: z.boolean().meta({ description: 'a VM here has its name and its BIOS UUID' }),
  problem: z.string().nullable().meta({ description: 'why it cannot be read' }),
})
export type ProxmoxBackup = z.infer<typeof ProxmoxBackup>
export const ProxmoxBackupList = listOf(ProxmoxBackup)

export const ProxmoxBackupImport = z.strictObject({
  sourcePoolId: Id.meta({ description: 'the pool whose folder `dump` has the backups' }),
  backups: z.array(z.string().trim().max(255)).min(1).max(200).meta({
    description: 'in their order: file names, or numbers of VMs for their newest backups',
  }),
  poolId: Id.optional().meta({ description: 'pool for the disks; by default, the local pool of the host' }),
  networks: z.record(z.string(), Id).default({}).meta({ description: 'maps each bridge to a network' }),
  start: z.boolean().default(false).meta({ description: 'start each VM after its import' }),
})
export type ProxmoxBackupImport = z.infer<typeof ProxmoxBackupImport>
