import { z } from 'zod'
import { Id, Name } from '../../../core/api/common.schema.ts'
import { DiskId } from '../disk-id.schema.ts'
import { CEPH_NAME, NO_DATA_POOL, NO_NAMESPACES, parseMonitors, parsePool, parseUser } from './access.rules.ts'

const CephName = z.string().regex(CEPH_NAME).max(100)

export const FailureDomain = z.enum(['disk', 'host']).meta({
  description: 'failure domain: `disk` keeps the copies on different disks, `host` on different hosts',
})
export type FailureDomain = z.infer<typeof FailureDomain>

/** Rejects options of other products with a message that explains the limitation. */
function unsupported(issue: z.core.$ZodRawIssue): string | undefined {
  const keys = issue.code === 'unrecognized_keys' ? issue.keys.join() : ''
  if (/namespace/i.test(keys)) return NO_NAMESPACES
  return /data.?pool/i.test(keys) ? NO_DATA_POOL : undefined
}

const sourceWith = (Monitors: z.ZodType<string[], string[]>, User: z.ZodString, Pool: z.ZodString) =>
  z
    .strictObject(
      {
        type: z.literal('ceph'),
        disks: z.array(DiskId).max(64).optional().meta({
          description:
            'names in /dev/disk/by-id of blank disks of the host that creates it; empty when they were removed',
        }),
        otherHosts: z
          .array(z.strictObject({ hostId: Id, disks: z.array(DiskId).min(1).max(64) }))
          .min(1)
          .max(63)
          .optional()
          .meta({ description: 'additional hosts with blank disks, to create the pool on several hosts' }),
        copies: z.number().int().min(1).max(4).optional().meta({
          description:
            'number of copies of all data; by default 3. With a witness, use 4 or 2 on two hosts or in two zones',
        }),
        failureDomain: FailureDomain.optional(),
        network: Name.nullable().optional().meta({
          description:
            'host network for all of its traffic; null for the management network. By default, a storage network in which all hosts have an address',
        }),
        encrypted: z.literal(true).optional().meta({
          description: 'its disks and its traffic are encrypted; each host keeps the keys of its disks',
        }),
        monitors: Monitors.optional().meta({
          description: 'addresses of the monitors of an existing cluster, instead of disks',
        }),
        user: User.optional().meta({ description: 'user of an existing cluster; stored without `client.`' }),
        pool: Pool.optional().meta({ description: 'replicated pool of an existing cluster' }),
      },
      { error: unsupported },
    )
    .refine(
      ({ disks, monitors }) => (disks === undefined) !== (monitors === undefined),
      'specify either disks or monitors',
    )
    .refine(
      ({ disks, otherHosts }) => disks !== undefined || otherHosts === undefined,
      'specify disks of this host too',
    )
    .refine(
      ({ disks, network, encrypted }) => disks !== undefined || (!network && !encrypted),
      'the network and the encryption of an existing cluster are set with its own tools',
    )
    .refine(
      ({ monitors, user, pool }) => monitors === undefined || (user !== undefined && pool !== undefined),
      'an existing cluster requires a user and a pool',
    )

/** Ceph storage: on disks of hosts, or in an existing cluster. Earlier versions stored monitors as they were entered. */
export const CephSource = sourceWith(z.array(z.string().min(1).max(255)).min(1).max(16), CephName, CephName)
export type CephSource = z.infer<typeof CephSource>

/** Normalises a value, or reports why it is invalid. */
const normalising =
  <T extends string | string[]>(parse: (value: T) => T | { problem: string }) =>
  (context: z.core.ParsePayload<T>) => {
    const found = parse(context.value)
    if (typeof found === 'string' || Array.isArray(found)) context.value = found as T
    else context.issues.push({ code: 'custom', message: (found as { problem: string }).problem, input: context.value })
  }

/** The same in a request. */
export const CephSourceInput = sourceWith(
  z
    .array(z.string().max(4000, { abort: true }))
    .max(64, { abort: true })
    .check(normalising<string[]>(texts => parseMonitors(texts.join('\n')))),
  z.string().check(normalising(parseUser)),
  z.string().check(normalising(parsePool)),
)
