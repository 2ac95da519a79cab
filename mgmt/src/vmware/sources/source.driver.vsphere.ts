import { accessTo } from '../vsphere/access.ts'
import { checkSource } from '../vsphere/check.ts'
import { exportControl } from '../vsphere/export.ts'
import { openBaseDisk, openFlatDisk } from '../vsphere/flat-disk.ts'
import { createSender, readCertificate } from '../vsphere/https.ts'
import { createInventoryReader, readProduct } from '../vsphere/inventory.ts'
import { Session } from '../vsphere/session.ts'
import { snapshotControl } from '../vsphere/snapshots.ts'
import { vmControl } from '../vsphere/vm-control.ts'
import type { SourceConnection, SourceDriver } from './source.driver.ts'

function connectionOn(session: Session): SourceConnection {
  const { inventory, vm, withoutTags } = createInventoryReader(session)
  return {
    product: signal => readProduct(session, signal),
    check: async signal => await checkSource(session, await inventory(signal), signal),
    inventory,
    vm,
    ...vmControl(session),
    ...snapshotControl(session),
    ...exportControl(session),
    openFlatDisk: async (vmId, diskKey, signal) =>
      await openFlatDisk(session, await withoutTags(vmId, signal), diskKey, signal),
    openBaseDisk: async (vmId, diskKey, signal) =>
      await openBaseDisk(session, await withoutTags(vmId, signal), diskKey, signal),
    access: async (vmId, signal) => await accessTo(session, await withoutTags(vmId, signal), signal),
    close: () => session.close(),
  }
}

/** vCenter and ESXi, through their documented APIs. All connections share the limit of requests for each server. */
export function createVsphereDriver(): SourceDriver {
  const send = createSender()
  return { certificate: readCertificate, connect: config => connectionOn(new Session(config, send)) }
}
