import { z } from 'zod'
import { Id, ResourceRef } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { TagsInput } from '../../model/vms/vm.schema.ts'

/** A way in which a router sends traffic to a VM. */
export const VmIngress = z.strictObject({
  type: z.enum(['floating-ip', 'port-forward', 'load-balancer', 'route']),
  router: ResourceRef,
  address: z.string().meta({ description: 'that clients connect to; the destination of a route' }),
  protocol: z.enum(['tcp', 'udp']).optional(),
  ports: z.string().optional().meta({ description: 'a port or a range, such as 8000-8010' }),
  isOnlyTarget: z.boolean().meta({ description: 'false when other VMs can take this traffic' }),
})
export type VmIngress = z.infer<typeof VmIngress>

/** What depends on a VM, and the VMs that it depends on. */
export const VmRelations = z.strictObject({
  linkedClones: z.array(ResourceRef).meta({
    description: 'the VMs, and the volumes without a VM, whose backing files belong to its disks',
  }),
  cloneSources: z.array(ResourceRef).meta({
    description: 'of a linked clone: the VMs that have its backing files, or the volumes that they have left',
  }),
  snapshots: z.array(z.strictObject({ id: Id, name: z.string() })).meta({ description: 'they are deleted with it' }),
  ingress: z.array(VmIngress),
  undoHours: z.number().int().optional().meta({
    description: 'for how long its deletion could be undone; with 0 that is final',
  }),
  problem: z.string().nullable().meta({ description: 'why linked clones and sources may be missing from the lists' }),
})
export type VmRelations = z.infer<typeof VmRelations>

export const VmClonePreviewQuery = z.strictObject({
  tag: open(z.preprocess(value => (typeof value === 'string' ? [value] : value), TagsInput).optional()).meta({
    description: 'a tag of the clone; can be repeated. None when absent',
  }),
  folderId: refersTo('folders', Id).optional().meta({ description: 'of the clone; at the top when absent' }),
})

export const VmClonePreview = z.strictObject({
  joins: z.array(ResourceRef).meta({
    description: 'the schedules, backup jobs, security groups, and routers with load balancers that select the clone',
  }),
})
export type VmClonePreview = z.infer<typeof VmClonePreview>
