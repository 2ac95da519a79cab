import { z } from 'zod'
import { Id, ResourceRef } from './common.schema.ts'

/** Something that stands in the way of an action, and what removes it. */
export const Obstacle = z.strictObject({
  code: z.string().meta({ description: 'the reason, for example local_disk. Later versions add codes' }),
  effect: z.enum(['blocks', 'copy', 'shutdown']).meta({
    description:
      'blocks: the action is refused; copy: a migration has to copy the resources, and a failover is not possible; shutdown: the VM has to be shut down to migrate',
  }),
  message: z.string().meta({ description: 'a sentence that does not name the VM, so that VMs can be grouped by it' }),
  vmId: Id.optional().meta({ description: 'the VM that the remedy changes' }),
  resources: z.array(ResourceRef).meta({ description: 'what causes it, and what the remedy applies to' }),
  remedy: z
    .enum(['eject-iso', 'move-disks', 'delete-snapshots', 'change-network', 'resume', 'edit-hardware', 'inspect'])
    .nullable()
    .meta({ description: 'move-disks, change-network: to a shared pool or network; inspect: see the resources' }),
})
export type Obstacle = z.infer<typeof Obstacle>

/** An obstacle that refuses the action until a user has looked into `resources`. */
export const blocker = (code: string, message: string, resources: ResourceRef[] = []): Obstacle => ({
  code,
  effect: 'blocks',
  message,
  resources,
  remedy: resources.length > 0 ? 'inspect' : null,
})
