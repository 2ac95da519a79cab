import * as ovs from '../../../system/network/ovs.ts'
import { awaitRow, type Transact } from '../../../system/network/ovsdb.ts'
import type { AnnouncementDriver } from '../overlay.driver.ts'
import { INTEGRATION_BRIDGE } from '../overlay.rules.ts'
import { arpRequestFor } from './virtual.render.ts'

const BOUND = { table: 'Port_Binding', where: [['virtual_parent', '!=', ['set', []]]] }

export const createOvnAnnouncements = (ovn: Transact, switchDatabase: Transact): AnnouncementDriver => ({
  async awaitAnnouncements(timeoutMs) {
    if (!(await awaitRow(ovn, { database: 'OVN_Southbound', ...BOUND }, timeoutMs))) return new Map()
    const [rows = []] = await ovn('OVN_Southbound', [{ op: 'select', ...BOUND }])
    return new Map(rows.map(row => [String(row.logical_port), String(row.virtual_parent)]))
  },

  async askFor(standbys) {
    for (const id of new Set(standbys.flatMap(({ adapterIds }) => adapterIds))) {
      const where = [['external_ids', 'includes', ['map', [['iface-id', id]]]]]
      const [taps = []] = await switchDatabase('Open_vSwitch', [{ op: 'select', table: 'Interface', where }])
      const port = taps.map(({ ofport }) => Number(ofport)).find(number => number > 0)
      const requests = standbys.filter(({ adapterIds }) => adapterIds.includes(id)).map(arpRequestFor)
      if (port !== undefined) await ovs.sendFrames(INTEGRATION_BRIDGE, requests, `output:${port}`)
    }
  },
})
