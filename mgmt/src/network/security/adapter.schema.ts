import { z } from 'zod'
import { Id, ListQuery, listOf, Name } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'
import { isUnicast, normalAddress, writtenSubnet } from './address.rules.ts'

/** Users copy addresses from a guest together with their prefix length. */
const normalised = (text: string) => writtenSubnet(text) ?? normalAddress(text.replace(/\/\d{1,3}\s*$/, '')) ?? text
const isAddress = (text: string) => normalAddress(text) === text && isUnicast(text)

export const AdapterAddress = z
  .string()
  .max(64)
  .overwrite(normalised)
  .refine(isAddress, 'enter an address such as 10.0.0.5 or 2001:db8::5')

export const DeclaredAddress = z
  .string()
  .max(64)
  .overwrite(normalised)
  .refine(
    text => isAddress(writtenSubnet(text)?.replace(/\/.*/, '') ?? text),
    'enter an address such as 10.0.0.5 or 2001:db8::5, or a subnet such as 10.244.1.0/24',
  )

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
