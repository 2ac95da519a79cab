import { jobKind } from '../../backups/backup.kind.ts'
import { selectVms } from '../../backups/jobs/selection.rules.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { allKinds } from '../../core/kinds/registry.ts'
import type { Store } from '../../core/store/store.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import { candidateOf, groupsOf } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import { scheduledVms } from '../schedule/schedule.rules.ts'
import { scheduleStore } from '../schedule/schedule.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { arrivedRecord } from './origin.kind.ts'
import { MAX_LEFT_BEHIND, MAX_ORIGIN_TEXT, type Origin, type VmListing } from './origin.schema.ts'

type Vm = Pick<StoredVm, 'id' | 'projectId' | 'config'>

/** Security groups are mapped, and a replication is what a failover uses up. */
const NOT_LEFT_BEHIND = ['security-groups', 'replications']

/** The resources of any kind that name a VM. A new kind only has to declare its reference. */
async function referrersOf(store: Store, vmId: string) {
  const found: (VmListing & { title: string; isList: boolean })[] = []
  for (const kind of allKinds())
    for (const [field, { to, ids }] of Object.entries(kind.references ?? {})) {
      if (to !== 'vms') continue
      for (const { id, name, config } of await readKind(store, kind).list()) {
        if (!ids(config).includes(vmId)) continue
        const isList = Array.isArray((config as Record<string, unknown>)[field])
        found.push({
          kind: kind.name,
          id,
          field,
          isList,
          title: kind.name === 'grants' ? 'grants' : `${kind.noun} ${name}`,
        })
      }
    }
  return found
}

const securityGroupsOf = async (store: Store, vm: Vm) =>
  groupsOf(await readKind(store, securityGroupKind).list(), candidateOf(vm))

/** The lists that a VM has to be in when it returns. Whoever saves one in the meantime removes the VM from it. */
export async function listingsOf(store: Store, vm: Vm): Promise<VmListing[]> {
  const named = (await referrersOf(store, vm.id)).filter(({ kind, isList }) => isList && kind !== 'security-groups')
  const groups = (await securityGroupsOf(store, vm)).filter(({ config }) => !config.mandatory)
  return [
    ...named.map(({ kind, id, field }) => ({ kind, id, field })),
    ...groups.map(({ id }) => ({ kind: 'security-groups', id, field: 'vmIds' })),
  ]
}

async function leftBehindBy(store: Store, vm: Vm): Promise<string[]> {
  const { folderId, resourcePoolId, startOrder, cdromImageId, driversImageId, pciDevices, usbDevices } = vm.config
  const folders = await readKind(store, folderKind).list()
  const tree = folders.map(({ id, name, config }) => ({ id, name, ...config }))
  const titles = (await referrersOf(store, vm.id))
    .filter(({ kind, field }) => !NOT_LEFT_BEHIND.includes(kind) && field !== 'excludedVmIds')
    .map(({ title }) => title)
  for (const { name, config } of await readKind(store, jobKind).list())
    if (selectVms(config, [vm], tree).length > 0) titles.push(`${jobKind.noun} ${name}`)
  for (const { name, config } of await readKind(store, vmScheduleKind).list())
    if (scheduledVms(config, [vm], tree).length > 0) titles.push(`${vmScheduleKind.noun} ${name}`)
  const folder = folders.find(({ id }) => id === folderId)
  const pool = resourcePoolId ? await readKind(store, resourcePoolKind).header(resourcePoolId) : undefined
  const settings = [
    folder && `folder ${folder.name}`,
    pool && `resource pool ${pool.name}`,
    startOrder && 'start order',
    (cdromImageId || driversImageId) && 'inserted ISO',
    (pciDevices?.length || usbDevices?.length) && 'passthrough devices',
    vm.config.pinnedCpus && 'CPU pinning',
    vm.config.cpuPriority === 'high' && 'high CPU priority',
    vm.config.hugePages && 'huge pages',
    vm.config.minMemoryMiB && 'minimum memory',
    vm.config.nics.some(nic => nic.allowMacSpoofing) && 'MAC spoofing',
  ]
  return [...new Set([...titles, ...settings.flatMap(each => (each ? String(each) : []))])]
    .slice(0, MAX_LEFT_BEHIND)
    .map(title => title.slice(0, MAX_ORIGIN_TEXT))
}

export async function originOf({ store, hostStore }: Core, vm: Vm): Promise<Origin> {
  const header = vm.projectId === undefined ? undefined : await readKind(store, projectKind).header(vm.projectId)
  const project = vm.projectId === undefined ? undefined : { id: vm.projectId, name: header?.name ?? vm.projectId }
  const groups = await securityGroupsOf(store, vm)
  const arrived = (await openRecords(store, arrivedRecord).get(vm.id))?.value
  return {
    project,
    securityGroups: groups.map(({ id, name, projectId }) => ({
      id,
      name: projectId === undefined ? name : `${project?.name}:${name}`,
      isFromArrival: arrived?.groupIds.includes(id) ?? false,
    })),
    snapshotSchedule: (await scheduleStore(hostStore).get(vm.id)).stored?.schedule,
    formerAddresses: arrived?.former,
    omittedMacs: arrived === undefined ? [] : arrived.omittedMacs,
    leftBehind: await leftBehindBy(store, vm),
  }
}
