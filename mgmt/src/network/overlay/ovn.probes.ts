import { z } from 'zod'
import { awaitRow, type Transact } from '../../system/network/ovsdb.ts'

/** What OVN and Open vSwitch report in their databases about the work that they have done. */

const SWITCH = 'Open_vSwitch'

/**
 * True when a change gets through ovn-northd and ovn-controller into the switch in time. Each of them passes on the
 * counter `nb_cfg` when it has applied everything before it (ovn-architecture(7)).
 */
export async function appliesChanges(ovn: Transact, timeoutMs: number): Promise<boolean> {
  const all = { table: 'NB_Global', where: [] }
  const [, [row] = []] = await ovn('OVN_Northbound', [
    { op: 'mutate', ...all, mutations: [['nb_cfg', '+=', 1]] },
    { op: 'select', ...all, columns: ['nb_cfg'] },
  ])
  // ovn-northd creates the row.
  if (row === undefined) return false
  const where = [['nb_cfg', '>=', row.nb_cfg]]
  return await awaitRow(ovn, { database: 'OVN_Southbound', table: 'Chassis_Private', where }, timeoutMs)
}

/** True when ovn-controller has installed the flows of an adapter's interface in time. */
export async function awaitFlows(ovs: Transact, adapterId: string, timeoutMs: number): Promise<boolean> {
  const ids = Object.entries({ 'iface-id': adapterId, 'ovn-installed': 'true' })
  const where = [['external_ids', 'includes', ['map', ids]]]
  return await awaitRow(ovs, { database: SWITCH, table: 'Interface', where }, timeoutMs)
}

/** Why the switch could not create a tunnel port, for example without the kernel's module. */
export async function tunnelError(ovs: Transact): Promise<string | undefined> {
  const [rows = []] = await ovs(SWITCH, [
    { op: 'select', table: 'Interface', where: [['type', '==', 'geneve']], columns: ['error'] },
  ])
  return rows.map(({ error }) => error).find(error => typeof error === 'string')
}

const Texts = z.tuple([z.literal('map'), z.array(z.tuple([z.string(), z.string()]))])

/** OVN's name for this host, which Open vSwitch has chosen at random. */
export async function chassisName(ovs: Transact): Promise<string> {
  const [[row] = []] = await ovs(SWITCH, [{ op: 'select', table: SWITCH, where: [], columns: ['external_ids'] }])
  return z.string().parse(new Map(Texts.parse(row?.external_ids)[1]).get('system-id'))
}
