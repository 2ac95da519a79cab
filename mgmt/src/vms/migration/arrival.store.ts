import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Operation, Store } from '../../core/store/store.ts'
import { SnapshotSchedule } from '../schedule/schedule.schema.ts'

/** The part of a record that names the host. */
export const Owned = z.looseObject({ hostId: z.string() })

const DiskFile = z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) })

/** A VM that its new host still has to define. */
const Arrival = z.strictObject({
  /** The host that has to define it. */
  hostId: Id,
  /** Name of the previous host. */
  from: z.string(),
  /** Whether it has to be started there. */
  start: z.boolean(),
  /** Its previous host has failed, and may still hold locks on its disks. */
  afterFailure: z.boolean().optional(),
  /**
   * The host that receives it while it runs, from before the first byte is sent. As long as `hostId` is another one, it
   * is not decided which of the two has it.
   */
  sentTo: Id.optional(),
  /** What the records of the volumes contain that are copied to that host, once it has the VM. */
  copies: z.record(Id, z.looseObject({ poolId: Id, file: DiskFile })).optional(),
  /** Firmware files that only the previous host had: compressed, in base64. Absent once the VM is defined. */
  left: z
    .strictObject({
      variables: z.string().optional(),
      tpm: z.string().optional(),
      schedule: SnapshotSchedule.optional(),
      /** Snapshots whose firmware has a record of its own: together they may be too large for one. */
      snapshots: z.array(Id).optional(),
    })
    .optional(),
})
export type Arrival = z.infer<typeof Arrival>

/**
 * The firmware files of a VM from the time of a snapshot: compressed, in base64. The new host still has to store them.
 */
export const SnapshotState = z.strictObject({ vmId: Id, variables: z.string().optional(), tpm: z.string().optional() })
export type SnapshotState = z.infer<typeof SnapshotState>

defineRecord({ key: 'settings/arriving-vm-', schema: Arrival, scope: { follows: 'vms' } })
defineRecord({ key: 'settings/arriving-snapshot-', schema: SnapshotState, scope: { follows: 'snapshots' } })

export const STATES = `${kindPrefix('settings')}arriving-snapshot-`
export const stateKey = (snapshotId: string) => `${STATES}${snapshotId}`

export const ARRIVALS = `${kindPrefix('settings')}arriving-vm-`
export const arrivalKey = (vmId: string) => `${ARRIVALS}${vmId}`

export const putArrival = (vmId: string, arrival: Arrival): Operation => ({
  op: 'put',
  key: arrivalKey(vmId),
  value: Arrival.parse(arrival),
})

/** Deletes the states of snapshots that came with an arrival. */
const withoutStates = (arrival: Arrival | undefined): Operation[] =>
  (arrival?.left?.snapshots ?? []).map(id => ({ op: 'delete', key: stateKey(id) }))

/** Visible to all hosts, in the commit that hands a VM over. */
export const arrivalStore = (store: Store) => ({
  async get(vmId: string): Promise<{ arrival: Arrival; revision: number } | undefined> {
    const entry = await store.get(arrivalKey(vmId))
    return entry && { arrival: parseStored(Arrival, entry.value), revision: entry.revision }
  },
  /** Resolves with its revision. */
  async put(vmId: string, arrival: Arrival): Promise<number> {
    const result = await store.commit([putArrival(vmId, arrival)])
    if (!result.ok) throw new Error('a commit without conditions was refused')
    return result.revision
  },
  /** Records that the content of `arrival` is stored here. False when it was changed since `revision`. */
  async complete(vmId: string, arrival: Arrival, revision: number): Promise<boolean> {
    const { left: _, ...rest } = arrival
    const key = arrivalKey(vmId)
    const next: Operation = rest.start ? putArrival(vmId, rest) : { op: 'delete', key }
    return (await store.commit([next, ...withoutStates(arrival)], [{ key, revision }])).ok
  },
  async delete(vmId: string): Promise<void> {
    const value = (await store.get(arrivalKey(vmId)))?.value
    const arrival = value === undefined ? undefined : parseStored(Arrival, value)
    await store.commit([{ op: 'delete', key: arrivalKey(vmId) }, ...withoutStates(arrival)])
  },
})
