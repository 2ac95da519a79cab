import type { Duplex } from 'node:stream'
import { readLine } from '../../core/lib/read-line.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { type OpenConnection, OpenConnections } from '../../network/security/connection.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/**
 * Security groups let replies pass, and load balancers translate them, only on the host that has seen the connection
 * begin. So the source host sends the connections of the VM along, as lines in the session of the migration.
 */

const EVERY_MS = 2_000

/**
 * Sends them periodically, and when `memory` ends: the guest is paused by then, and the hypervisor has not yet removed its
 * ports, with which the connections are forgotten.
 */
export function sendConnections(
  { security }: Pick<VmContext, 'security'>,
  vm: StoredVm,
  session: Duplex,
  memory: Duplex,
): void {
  if (!security.isTracked(vm)) return
  const send = async () => {
    const connections = await security.connectionsOf(vm.config.nics.map(({ id }) => id))
    if (connections.length > 0 && session.writable) session.write(`${JSON.stringify(connections)}\n`)
  }
  const sendUnlessOver = async () => {
    if (!memory.destroyed) await send()
    return memory.destroyed
  }
  void pollUntil(sendUnlessOver, { everyMs: EVERY_MS })
  for (const event of ['finish', 'close']) memory.once(event, () => void send())
}

/** Passes each batch to `adopt` as it arrives, because the guest does not wait for the last one. */
export function receiveConnections(
  vm: StoredVm,
  session: Duplex,
  adopt: (connections: OpenConnection[]) => Promise<void>,
): void {
  const isOwn = ({ adapterId }: OpenConnection) => vm.config.nics.some(({ id }) => id === adapterId)
  const read = async () => {
    for (;;) await adopt(OpenConnections.parse(JSON.parse(await readLine(session))).filter(isOwn))
  }
  // For every VM, and to the end: the hosts may disagree on its groups, and a session with unread data never closes.
  read().catch(() => session.resume())
}
