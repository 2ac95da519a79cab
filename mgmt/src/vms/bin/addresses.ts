import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { overlayNetworkKind } from '../../network/network.kind.ts'
import { addressId, addressRecord } from '../../network/overlay/address.kind.ts'
import { addressAt, numberAt } from '../../network/overlay/overlay.rules.ts'
import { ofType } from '../../network/type.rules.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { passes } from '../backup/restore/settings.ts'
import type { StoredVm } from '../vm.store.ts'
import type { SavedVm } from './bin.kind.ts'

/** An overlay network assigns its lowest free address, so a VM that comes back would usually get another one. */

const subnetsIn = async (store: Store) =>
  new Map(
    ofType(await readKind(store, overlayNetworkKind).list(), 'overlay').map(each => [each.id, each.config.subnet]),
  )

export async function assignedAddresses(store: Store, { nics }: VmConfig): Promise<SavedVm['addresses']> {
  const subnets = await subnetsIn(store)
  const addresses: SavedVm['addresses'] = {}
  for (const { networkId, mac } of nics) {
    const subnet = subnets.get(networkId)
    const all = subnet === undefined ? [] : await openRecords(store, addressRecord).listReadable(networkId)
    const id = all.find(({ value }) => value.mac === mac)?.id
    if (subnet && id) addresses[mac] = addressAt(subnet, Number(id.slice(networkId.length + 1)))
  }
  return addresses
}

/** The steps that assign those of the former addresses that are still free, and a sentence for each other one. */
export async function planAddresses(
  { core: { store }, checks }: BackupContext,
  { projectId, config: { nics } }: Pick<StoredVm, 'projectId' | 'config'>,
  former: SavedVm['addresses'],
): Promise<{ steps: Step[]; notes: string[] }> {
  const [subnets, records] = [await subnetsIn(store), openRecords(store, addressRecord)]
  const plan = { steps: [] as Step[], notes: [] as string[] }
  for (const { networkId, mac, fixedAddress } of nics) {
    const [subnet, address] = [subnets.get(networkId), former[mac]]
    if (subnet === undefined || address === undefined || fixedAddress !== undefined) continue
    const id = addressId(networkId, numberAt(subnet, address))
    const current = await records.get(id)
    const isAllowed = await passes(() =>
      checks.addresses({ networkId, mac, fixedAddress: address }, { projectId, nics }),
    )
    const value = { format: 1, mac, assignedAt: new Date().toISOString() } as const
    if (isAllowed && (current?.value.mac ?? mac) === mac)
      plan.steps.push(records.putting(id, value, current?.revision ?? 0))
    else plan.notes.push(`The address ${address} is no longer available, so the adapter gets another one`)
  }
  return plan
}
