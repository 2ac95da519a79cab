import { awaitRow, type OvsdbRow, type Transact, uuidsIn } from '../../../system/network/ovsdb.ts'
import type { Binding } from './binding.rules.ts'

const SOUTH = 'OVN_Southbound'
const TABLE = 'Port_Binding'
/** For ovn-northd and ovn-controller. After that, a migration only pauses the guest's traffic for longer. */
const WAIT_MS = 3_000

const named = (port: unknown) => ['logical_port', '==', port]
const select = (condition: unknown[]) => ({ op: 'select', table: TABLE, where: [condition] })
const setOf = (uuids: readonly string[]) => ['set', uuids.map(uuid => ['uuid', uuid])]
const awaitBinding = (transact: Transact, ...where: unknown[]) =>
  awaitRow(transact, { database: SOUTH, table: TABLE, where }, WAIT_MS)

/** The southbound rows of these ports, as soon as ovn-northd has created them. */
export async function readBindings(transact: Transact, ports: readonly string[]): Promise<OvsdbRow[]> {
  if (ports.length === 0) return []
  await Promise.all(ports.map(port => awaitBinding(transact, named(port))))
  return (await transact(SOUTH, ports.map(named).map(select))).flat()
}

/**
 * Tells OVN which other hosts have a port bound, as their controllers would if they shared its database. `chassis` is
 * OVN's name for this host.
 */
export async function writeBindings(
  transact: Transact,
  bindings: ReadonlyMap<string, Binding>,
  chassis: string,
): Promise<void> {
  const [hosts = [], copied = []] = await transact(SOUTH, [
    { op: 'select', table: 'Chassis', where: [], columns: ['_uuid', 'name'] },
    select(['additional_chassis', '!=', setOf([])]),
  ])
  const uuidOf = (name: string | undefined) => uuidsIn(hosts.find(host => host.name === name)?._uuid)
  const isCopied = (port: string) => copied.some(row => row.logical_port === port)
  const added = [...bindings].flatMap(([port, { copyTo }]) => (copyTo.length > 0 && !isCopied(port) ? port : []))

  const update = async (row: OvsdbRow) => {
    const { remoteHostId, isBoundHere = false, copyTo = [] } = bindings.get(String(row.logical_port)) ?? {}
    const [current, wanted] = [uuidsIn(row.additional_chassis), copyTo.flatMap(uuidOf)]
    // ovn-controller enters and removes this host itself.
    const kept = isBoundHere ? [...wanted, ...uuidOf(chassis)] : wanted
    const obsolete = current.filter(uuid => !kept.includes(uuid))
    if (obsolete.length === 0 && wanted.every(uuid => current.includes(uuid))) return
    const port = { table: TABLE, where: [named(row.logical_port)] }
    const mutations = [
      ['additional_chassis', 'delete', setOf(obsolete)],
      ['additional_chassis', 'insert', setOf(wanted)],
    ]
    const operations: object[] = [{ op: 'mutate', ...port, mutations }]
    if (remoteHostId !== undefined) {
      // ovn-controller clears the column when it releases the port.
      await awaitBinding(transact, ...port.where, ['chassis', 'excludes', setOf(uuidOf(chassis))])
      // ovn-northd would set it later, and until then the new host would get each packet twice, or none.
      operations.push({ op: 'update', ...port, row: { chassis: setOf(uuidOf(remoteHostId)) } })
    }
    await transact(SOUTH, operations)
  }
  await Promise.all([...copied, ...(await readBindings(transact, added))].map(update))
}
