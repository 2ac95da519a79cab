import { hash } from 'node:crypto'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { allOf, type Step } from '../../core/kinds/transaction.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { pack, unpack, writeWhole } from '../context/firmware.ts'
import type { VmContext } from '../vm.context.ts'
import type { FirmwareFiles } from '../vm.driver.ts'
import { savedFirmwareRecord } from './snapshot.kind.ts'
import type { SnapshotRecords, StoredSnapshot } from './snapshot.store.ts'

/** A guest decides how large its state is, and must not fill the cluster store. The usual size is 10 KiB. */
const MAX_BYTES = 128 * 1024

export const hasFirmwareState = ({ config: { vm } }: StoredSnapshot): boolean =>
  vm.firmware === 'uefi' || vm.tpm === true

/**
 * The UEFI variables and TPM states of snapshots. They are files on the host of the VM. Those of snapshots on shared
 * storage are also in the cluster store, so that they survive that host.
 */
export interface SavedFirmware {
  filesOf(id: string): Required<FirmwareFiles>
  /** Makes the records of a VM match its snapshots. `taken` is an incomplete snapshot whose files are written. */
  replicate(vmId: string, taken?: StoredSnapshot): Promise<void>
  /** Provides the files of a snapshot on this host. False when neither the store nor this host has any. */
  fetch(snapshot: StoredSnapshot): Promise<boolean>
  /** The step that gives the records of a VM to its entry in the recycle bin, or back. */
  moving(fromId: string, toId: string): Step
  /** The VMs that have records. */
  vmIds(): Promise<string[]>
}

export function createSavedFirmware(
  { core }: Pick<VmContext, 'core'>,
  snapshots: Pick<SnapshotRecords, 'ofVm'>,
  { layers, describeVolume }: Pick<StoragePort, 'layers' | 'describeVolume'>,
): SavedFirmware {
  const records = openRecords(core.store, savedFirmwareRecord)
  const inTurn = inTurnsByKey()
  const filesOf = (id: string) => ({ variables: layers.statePath(id, 'firmware'), tpm: layers.statePath(id, 'tpm') })

  const isOnSharedStorage = async ({ config }: StoredSnapshot) => {
    const pools = config.disks.map(disk =>
      readKind(core.store, poolKind).get(describeVolume(disk.volumeId)?.poolId ?? ''),
    )
    return (await Promise.all(pools)).every(pool => pool?.config.shared)
  }

  const add = async ({ id, config: { vmId } }: StoredSnapshot) => {
    const [variables, tpm] = [await pack(filesOf(id).variables), await pack(filesOf(id).tpm)]
    const bytes = (variables?.length ?? 0) + (tpm?.length ?? 0)
    if (bytes === 0) return
    if (bytes > MAX_BYTES) return core.log.warn({ snapshot: id }, 'its firmware state is too large to be replicated')
    const state = { ...(variables && { variables }), ...(tpm && { tpm }) }
    await records.change(`${vmId}-${hash('sha256', JSON.stringify(state)).slice(0, 32)}`, current => ({
      ...state,
      snapshotIds: [...(current?.value.snapshotIds ?? []), id],
    }))
  }

  return {
    filesOf,
    vmIds: async () => (await records.ids()).map(id => id.slice(0, id.lastIndexOf('-'))),

    moving: (fromId, toId) => async () => {
      const stored = await records.list(fromId)
      const steps = stored.flatMap(({ id, value }) => [
        records.deleting(id),
        records.putting(id.replace(fromId, toId), value),
      ])
      return await allOf(steps)()
    },

    replicate: (vmId, taken) =>
      inTurn(vmId, async () => {
        const stored = await records.list(vmId)
        const all = snapshots.ofVm(vmId)
        for (const { id, value, revision } of stored) {
          const snapshotIds = value.snapshotIds.filter(each => all.some(snapshot => snapshot.id === each))
          if (snapshotIds.length === 0) await records.delete(id, revision)
          else if (snapshotIds.length < value.snapshotIds.length)
            await records.put(id, { ...value, snapshotIds }, revision)
        }
        const known = new Set(stored.flatMap(({ value }) => value.snapshotIds))
        for (const snapshot of all.filter(({ id, phase }) => phase === 'ready' || id === taken?.id))
          if (!known.has(snapshot.id) && hasFirmwareState(snapshot) && (await isOnSharedStorage(snapshot)))
            await add(snapshot)
      }),

    async fetch({ id, config }) {
      const stored = (await records.list(config.vmId)).find(({ value }) => value.snapshotIds.includes(id))
      for (const part of ['variables', 'tpm'] as const) {
        const text = stored?.value[part]
        if (text !== undefined) await writeWhole(filesOf(id)[part], await unpack(text))
      }
      return (await layers.hasState(id, 'firmware')) || (await layers.hasState(id, 'tpm'))
    },
  }
}
