import type { ResourceRef } from '../core/api/common.schema.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import type { Store } from '../core/store/store.ts'
import { holdingRecord } from '../disaster-recovery/recovery-plans/holder/holder.kind.ts'
import { identityOf, lockOf, partnerOf } from '../disaster-recovery/recovery-plans/holder/holder.rules.ts'
import { planKind, startLockRecord, takeoverRecord } from '../disaster-recovery/recovery-plans/plan.kind.ts'
import { memberIdsOf } from '../disaster-recovery/recovery-plans/plan.rules.ts'
import { replicationKind } from '../disaster-recovery/replication/replication.kind.ts'
import { standbyKind } from '../disaster-recovery/standby/standby.kind.ts'
import { vmKind } from '../model/vms/vm.kind.ts'

/** What needs a link in order to work, by the id of its site, which may have been removed. */
export async function dependentsBySite(store: Store): Promise<Map<string, ResourceRef[]>> {
  const bySite = new Map<string, Map<string, ResourceRef>>()
  const add = (siteId: string | null | undefined, kind: string, resource?: { id: string; name: string }) => {
    if (!siteId || resource === undefined) return
    const { id, name } = resource
    bySite.set(siteId, (bySite.get(siteId) ?? new Map()).set(`${kind}/${id}`, { kind, id, name }))
  }
  const addVm = async (siteId: string | null, id: string) => {
    const name = (await readKind(store, vmKind).header(id))?.name
    if (name !== undefined) add(siteId, 'vms', { id, name })
  }
  const sourceOf = new Map<string, string | null | undefined>()

  for (const each of await readKind(store, replicationKind).list()) add(each.config.siteId, 'replications', each)
  for (const each of await readKind(store, standbyKind).list()) {
    sourceOf.set(each.id, each.config.replication?.siteId)
    add(sourceOf.get(each.id), 'standby-vms', each)
  }
  for (const plan of await readKind(store, planKind).list())
    for (const id of memberIdsOf(plan.config.groups)) add(sourceOf.get(id), 'recovery-plans', plan)
  for (const { value } of await openRecords(store, takeoverRecord).listReadable())
    if (value.vm) await addVm(value.siteId, value.vm.vmId)
  for (const { id, value } of await openRecords(store, startLockRecord).listReadable()) await addVm(value.siteId, id)
  const locked = (await openRecords(store, holdingRecord).listReadable()).filter(({ value }) => lockOf(value))
  const partners = new Map(locked.map(({ id, value }) => [id, partnerOf(value)]))
  for (const vm of partners.size > 0 ? await readKind(store, vmKind).list() : [])
    add(partners.get(identityOf(vm)), 'vms', vm)
  return new Map([...bySite].map(([siteId, refs]) => [siteId, [...refs.values()]]))
}
