import { z } from 'zod'
import { Id, ListQuery, listOf, Name } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'

export const FilterStatus = z
  .enum(['open', 'enforced', 'logging', 'pending', 'blocked', 'outdated', 'unsupported', 'unknown'])
  .meta({
    description:
      '`open`: in no security group; `logging`: only in groups that log; `pending`: not filtered yet; ' +
      '`blocked`: all traffic is dropped until the rules are loaded; `outdated`: its host cannot apply changes; ' +
      '`unsupported`: on a trunk; `unknown`: its host is not responding',
  })
export type FilterStatus = z.infer<typeof FilterStatus>

/** A network adapter of a VM, with what security groups know of it. */
export const NetworkAdapter = z.strictObject({
  id: Id,
  vmId: Id,
  vmName: Name,
  hostId: Id,
  networkId: Id,
  mac: z.string(),
  addresses: z.array(z.string()).meta({ description: 'by which rules recognise it as a member of its groups' }),
  ignoredAddresses: z
    .array(z.strictObject({ address: z.string(), reason: z.string() }))
    .optional()
    .meta({ description: 'declared addresses that belong to something else; absent when there are none' }),
  allowsMacSpoofing: z.boolean().optional().meta({
    description: 'true when it has that exception: by its setting, or because it is from an earlier version',
  }),
  blockedAddresses: z
    .array(z.strictObject({ address: z.string(), reason: z.string() }))
    .optional()
    .meta({ description: 'what its guest was not allowed to use in the last five minutes; absent when there is none' }),
  securityGroupIds: z.array(Id),
  connected: z.boolean(),
  running: z.boolean().nullable().meta({ description: 'whether its VM is; null when that is unknown' }),
  status: FilterStatus,
})
export type NetworkAdapter = z.infer<typeof NetworkAdapter>

export const NetworkAdapterQuery = ListQuery.extend({
  id: refersTo('nics', Id).optional(),
  vmId: refersTo('vms', Id).optional(),
  securityGroupId: refersTo('security-groups', Id).optional(),
})
export const NetworkAdapterList = listOf(NetworkAdapter)
