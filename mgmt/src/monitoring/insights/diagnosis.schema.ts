import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { SlowCause, VmLoad } from './load.schema.ts'

export const SlowRemedy = z.strictObject({
  action: z.enum([
    'migrate',
    'move-disks',
    'raise-cpu-priority',
    'remove-cpu-limit',
    'edit-cpus',
    'edit-memory',
    'edit-disk-limits',
    'limit-neighbour',
  ]),
  label: z.string(),
  vmId: Id.meta({ description: 'the VM to change, which may be a neighbour' }),
  diskId: Id.optional(),
})
export type SlowRemedy = z.infer<typeof SlowRemedy>

export const VmDiagnosis = z.strictObject({
  status: z.enum(['off', 'measuring', 'healthy', 'slow']).meta({
    description: '`measuring` for some seconds after a start, a migration or a change of limits',
  }),
  sentence: z.string(),
  cause: SlowCause.nullable(),
  remedies: z.array(SlowRemedy).meta({ description: 'the best one first' }),
  otherCauses: z.array(SlowCause),
  load: VmLoad.nullable(),
  swapInBytesPerSecond: z.number().nullable().meta({ description: 'null without a balloon driver in the guest' }),
  limits: z.array(z.strictObject({ name: z.string(), limit: z.string(), usedPercent: z.number().nullable() })),
  neighbours: z
    .strictObject({
      kind: z.enum(['hosts', 'pools']).meta({ description: 'what they share' }),
      name: z.string(),
      items: z.array(z.strictObject({ id: Id, name: z.string(), usage: z.string() })),
    })
    .meta({ description: 'the other VMs that use most of the resource that it waits for, by default of the CPUs' }),
})
export type VmDiagnosis = z.infer<typeof VmDiagnosis>
