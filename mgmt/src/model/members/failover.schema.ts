import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

export const LostStorageResponse = z.enum(['conservative', 'aggressive', 'disabled']).meta({
  description:
    'For VMs whose host has lost a shared pool that another host reaches. `conservative` (the default) restarts them there, and resets their host for that only if it has no working VMs left. `aggressive` also resets a host that has.',
})
export type LostStorageResponse = z.infer<typeof LostStorageResponse>

/** The setting of the cluster. */
export const FailoverSettings = z.strictObject({
  enabled: z.boolean().meta({ description: 'Restart the VMs of a failed host on other hosts' }),
  lostStorage: LostStorageResponse.optional(),
})
export type FailoverSettings = z.infer<typeof FailoverSettings>

export const FailoverState = FailoverSettings.extend({
  hosts: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      responds: z.boolean(),
      vms: z.number().int().meta({ description: 'Running VMs that restart on other hosts if this host fails' }),
      awaitingRestart: z.number().int().meta({ description: 'Its protected VMs that were interrupted by a failure' }),
      watchdog: z.enum(['hardware', 'software']).nullable().meta({
        description: 'What resets it when it cannot fence itself. A software watchdog depends on a working kernel',
      }),
      fencing: z.enum(['bmc', 'storage', 'watchdog']).nullable().meta({
        description:
          'What ends its VMs before they fail over. The watchdog also applies when the BMC or the storage does not respond',
      }),
      failoverSeconds: z
        .number()
        .int()
        .nullable()
        .meta({ description: 'How long other hosts wait before they restart its VMs; null when they do not' }),
      problem: z
        .string()
        .nullable()
        .meta({ description: 'Why its VMs are not protected, or were not restarted on other hosts' }),
    }),
  ),
})
export type FailoverState = z.infer<typeof FailoverState>

/** The lease of a host on its protected VMs, which it renews regularly. */
export const Lease = z.strictObject({
  format: z.literal(1),
  hostId: Id,
  /** Changes with each renewal. */
  turn: z.string(),
  /**
   * A cluster that was recovered from a loss of quorum does not know the leases that the other hosts have stored since.
   */
  generation: z.number().int(),
  /** Whether the host pauses or ends these VMs when it cannot renew the lease. Only then may other hosts restart them. */
  yields: z.boolean(),
  /** The running protected VMs of the host, in start order. */
  vmIds: z.array(Id),
  /** Why it protects no VMs. */
  problem: z.string().nullable(),
  /** The host reboots or powers off as planned. */
  shuttingDown: z.boolean().optional(),
  /** Other hosts may power it off through the BMC with this id: it runs on the server that the BMC was saved for. */
  bmcId: Id.optional(),
  /** Other hosts may fence it through its storage: its guard pauses the VMs before that. */
  pausesEarly: z.boolean().optional(),
  /** Added by the guard. Absent when the service renews the lease. */
  guard: z
    .strictObject({
      /** The order of the service that the lease was made from. */
      orderId: z.string(),
      /** When it was sent, by the clock of its host. */
      sentAt: z.number(),
      /** Once the lease is unchanged for this long, its VMs are paused or the host has been reset. */
      takeOverMs: z.number().int(),
      hasHardwareWatchdog: z.boolean(),
      /** The service of the host is down, or its copy of the store has stalled. */
      isUnattended: z.boolean(),
    })
    .optional(),
  /** The host that is about to power it off. Its VMs may still run, and a renewal removes the mark. */
  poweringOffBy: Id.optional(),
  /** The host that revokes its access to storage. Its VMs may still write, but have to be killed before it renews. */
  revokedBy: Id.optional(),
  /** Set by another host before it takes over a VM. The host of the lease then kills its paused VMs. */
  fenced: z.boolean().optional(),
})
export type Lease = z.infer<typeof Lease>
