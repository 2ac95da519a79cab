import { z } from 'zod'
import { NameServer4 } from '../../core/api/address.schema.ts'
import { Id } from '../../core/api/common.schema.ts'
import { contains, isAddress, isSubnet, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { CLOUD_INIT_LIMITS } from '../../model/guest/cloud-init.rules.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'

export const MAX_LEFT_BEHIND = 20
export const MAX_ORIGIN_TEXT = 130

const Subnet = z.cidrv4('enter an IPv4 subnet such as 10.1.0.0/24')

export const AddressMapping = z
  .strictObject({
    sourceSubnet: Subnet,
    targetSubnet: Subnet.meta({ description: 'of the same size; each address keeps its host part' }),
    gateway: z.ipv4().optional().meta({ description: 'when absent, the former one with its host part' }),
    nameServers: z.array(NameServer4).max(CLOUD_INIT_LIMITS.nameServers).optional().meta({
      description: 'when absent, the former ones; those in the source subnet keep their host part',
    }),
    command: z.string().min(1).max(4000).optional().meta({
      description:
        'run by the guest agent for each declared address that cloud-init does not set, with {mac}, {oldAddress}, {address}, {prefixLength}, {gateway} and {nameServers} replaced',
    }),
  })
  .superRefine(({ sourceSubnet, targetSubnet, gateway }, context) => {
    if (!isSubnet(sourceSubnet) || !isSubnet(targetSubnet)) return
    const refuse = (field: string, message: string) => context.addIssue({ code: 'custom', path: [field], message })
    const [source, target] = [parseSubnet(sourceSubnet), parseSubnet(targetSubnet)]
    if (source.prefix !== target.prefix)
      refuse('targetSubnet', `use the prefix length of the source subnet, /${source.prefix}`)
    if (gateway !== undefined && isAddress(gateway) && !contains(target, parseAddress(gateway)))
      refuse('gateway', `enter an address in ${targetSubnet}`)
  })
export type AddressMapping = z.infer<typeof AddressMapping>

/** What gives an adapter its former addresses again, when it returns to the network with this id. */
export const FormerAddresses = z
  .array(z.strictObject({ mac: z.string().max(17), networkId: Id, addresses: AddressMapping }))
  .max(LIMITS.nics.max)
export type FormerAddresses = z.infer<typeof FormerAddresses>

/** The adapters that a failover has omitted, and that its failback brings back. */
export const OmittedMacs = z.array(z.string().max(17)).max(LIMITS.nics.max)

const Text = z.string().min(1).max(MAX_ORIGIN_TEXT)
const Named = z.strictObject({ id: Id, name: Text })

/** What belongs to a VM but is stored outside its config. Another site may have written it, so nothing in it grants anything. */
export const Origin = z.strictObject({
  /** Absent for the default project. */
  project: Named.optional(),
  /** Those of another project than the default one are named `project:group`. Absent when that is not known. */
  securityGroups: z
    .array(Named.extend({ isFromArrival: z.boolean().optional() }))
    .max(500)
    .optional(),
  snapshotSchedule: SnapshotSchedule.optional(),
  formerAddresses: FormerAddresses.optional(),
  /** Absent when that is not known. */
  omittedMacs: OmittedMacs.optional(),
  /** What only applies at its own site, such as `backup job nightly`. */
  leftBehind: z.array(Text).max(MAX_LEFT_BEHIND).optional(),
})
export type Origin = z.infer<typeof Origin>

/** A field of a resource that names VMs, such as the members of a security group. */
export const VmListing = z.strictObject({ kind: z.string(), id: Id, field: z.string() })
export type VmListing = z.infer<typeof VmListing>
