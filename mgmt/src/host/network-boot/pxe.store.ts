import { z } from 'zod'
import { Mac } from '../../core/api/address.schema.ts'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { MachineStatus, NOT_SERVING, PxeConfig } from './pxe.schema.ts'

const StoredMachine = z.strictObject({
  format: z.literal(1),
  mac: Mac,
  hostName: z.string().nullable(),
  status: MachineStatus.exclude(['asked']),
  /** Deleted when it is no longer needed. */
  answers: z.string().nullable(),
  message: z.string().nullable(),
  changedAt: Timestamp,
  /** SHA-256 of the token for fetching the answer file and reporting, with its expiry. */
  token: z.strictObject({ hash: z.string(), until: z.number() }).nullable(),
})
/** A machine with an answer file. Others are not stored, because any device on the network can request to boot. */
export type StoredMachine = z.infer<typeof StoredMachine>

const configRecord = defineRecord({ key: 'settings/network-boot-', schema: PxeConfig, scope: 'host' })
const machineRecord = defineRecord({
  key: 'settings/network-boot-machine-',
  schema: StoredMachine,
  secrets: { answers: 'answer-file' },
  scope: 'host',
})
const machineId = (hostId: string, mac: string) => `${hostId}-${mac.replaceAll(':', '')}`

/** Network boot settings of each host, and the machines to install. */
export function pxeStore(store: Store) {
  const configs = openRecords(store, configRecord)
  const records = openRecords(store, machineRecord)
  return {
    async config(hostId: string): Promise<{ config: PxeConfig; revision: number }> {
      const entry = await configs.get(hostId)
      if (entry === undefined) return { config: NOT_SERVING, revision: 0 }
      return { config: entry.value, revision: entry.revision }
    },
    /** False when the settings were changed since `revision`. */
    async putConfig(hostId: string, config: PxeConfig, revision: number): Promise<boolean> {
      return (await configs.put(hostId, config, revision)) !== undefined
    },
    async machines(hostId: string): Promise<StoredMachine[]> {
      return (await records.list(`${hostId}-`)).map(({ value }) => value)
    },
    /** Stores all or none. */
    async putMachines(hostId: string, machines: readonly StoredMachine[]): Promise<void> {
      await transact(
        store,
        machines.map(each => records.putting(machineId(hostId, each.mac), each)),
      )
    },
    async deleteMachine(hostId: string, mac: string): Promise<void> {
      await records.delete(machineId(hostId, mac))
    },
  }
}

export type PxeStore = ReturnType<typeof pxeStore>
