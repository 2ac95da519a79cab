import * as ovs from '../../../system/network/ovs.ts'
import type { Transact } from '../../../system/network/ovsdb.ts'
import { INTEGRATION_BRIDGE } from '../overlay.rules.ts'
import { arrivalFlows, arrivalMatch, type PortKeys } from './arrival.render.ts'
import { readBindings } from './binding.driver.ovn.ts'

/** Returns a function that gives exactly these adapters the rules of `arrival.render.ts`. */
export function createArrivalFilter(ovn: Transact) {
  const installed = new Map<string, PortKeys>()
  /** An earlier process of this service may have left some. */
  let isSwept = false

  return async (adapterIds: readonly string[]): Promise<void> => {
    if (!isSwept) await ovs.deleteFlows(INTEGRATION_BRIDGE, arrivalMatch())
    isSwept = true
    for (const [id, keys] of installed) {
      if (adapterIds.includes(id)) continue
      await ovs.deleteFlows(INTEGRATION_BRIDGE, arrivalMatch(keys))
      installed.delete(id)
    }
    const added = adapterIds.filter(id => !installed.has(id))
    for (const binding of await readBindings(ovn, added)) {
      const where = [['_uuid', '==', binding.datapath]]
      const [[datapath] = []] = await ovn('OVN_Southbound', [{ op: 'select', table: 'Datapath_Binding', where }])
      if (datapath === undefined) continue
      const keys = { datapath: Number(datapath.tunnel_key), port: Number(binding.tunnel_key) }
      installed.set(String(binding.logical_port), keys)
      await ovs.addFlows(INTEGRATION_BRIDGE, arrivalFlows(keys))
    }
  }
}
