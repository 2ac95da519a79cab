import type { Core, Service } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import type { IscsiDriver } from './iscsi.driver.ts'
import { parsePortal, portalText } from './iscsi.rules.ts'
import type { iscsiStore, StoredTarget } from './iscsi.store.ts'

export interface Connections extends Service {
  /** Adds the paths that are missing. Returns why some could not be. */
  connect(target: StoredTarget, signal: AbortSignal): Promise<Error[]>
  /** Ends the connection, then deletes its record. Throws `in_use`. */
  forget(target: StoredTarget): Promise<void>
  problemOf(id: string): string | undefined
}

const REVIVE_MS = 5_000

/** Connects the hosts to their targets, after a restart and whenever a storage system is back. */
export function keepConnected(
  core: Pick<Core, 'workers' | 'log'>,
  driver: IscsiDriver,
  store: ReturnType<typeof iscsiStore>,
  hosts: HostPort,
  retryMs: number,
): Connections {
  const problems = new Map<string, string>()
  const workers = core.workers.group()
  /** One at a time: the initiator's files are shared by all targets. */
  const inTurn = inTurns()
  /** Without targets, one run removes what an interrupted discovery has left. */
  let isUsed = false
  let hasRevived = false

  const connectNow = async (stored: StoredTarget, signal: AbortSignal) => {
    const { id, hostId, config } = stored
    isUsed = true
    const sessions = await driver.sessions(hostId)
    const login = await store.loginOf(stored)
    const failed: Error[] = []
    for (const address of config.portals) {
      const portal = parsePortal(address)
      // The kernel restores a session that has lost its connection.
      const isThere = sessions.some(each => each.target === config.target && portalText(each.portal) === address)
      if ('problem' in portal || isThere) continue
      try {
        await driver.connect(hostId, config.target, portal, login, signal)
      } catch (error) {
        signal.throwIfAborted()
        failed.push(error instanceof Error ? error : new Error(String(error)))
      }
    }
    const problem = failed.map(({ message }) => message).join(' ')
    if (problem !== '' && problem !== problems.get(id))
      core.log.warn({ target: config.target, problem }, 'iSCSI path missing')
    if (problem === '') problems.delete(id)
    else problems.set(id, problem)
    return failed
  }

  /** Reads the record again: the target may have been disconnected while this waited for its turn. */
  const reconnect = async (hostId: string, id: string) => {
    const stored = (await store.list(hostId)).find(each => each.id === id)
    if (stored !== undefined) await connectNow(stored, workers.signal)
  }
  const connectAll = async () => {
    for (const hostId of hosts.hostIds()) {
      for (const { id } of await store.list(hostId)) await inTurn(() => reconnect(hostId, id))
    }
  }

  return {
    // Not awaited: a storage system that does not respond must not delay the start.
    async start() {
      workers.add('iscsi-sessions', {
        title: 'Connecting to iSCSI targets',
        everyMs: retryMs,
        atOnce: true,
        run: connectAll,
      })
      workers.add('iscsi-multipath', {
        title: 'Joining the paths of iSCSI disks',
        everyMs: retryMs,
        when: () => isUsed,
        // Not during a disconnection, which removes the multipath devices first.
        run: () => inTurn(() => driver.joinPaths()),
      })
      workers.add('iscsi-paths', {
        title: 'Restoring failed iSCSI paths',
        // Guests wait for these disks.
        everyMs: REVIVE_MS,
        maxRetryMs: REVIVE_MS,
        when: () => isUsed || !hasRevived,
        async run() {
          await driver.revive()
          hasRevived = true
        },
      })
    },
    async close() {
      await workers.close()
      await inTurn(async () => {})
    },
    connect: (target, signal) => inTurn(() => connectNow(target, AbortSignal.any([signal, workers.signal]))),
    forget: ({ id, hostId, config }) =>
      inTurn(async () => {
        await driver.disconnect(hostId, config.target)
        await store.delete(hostId, id)
        problems.delete(id)
      }),
    problemOf: id => problems.get(id),
  }
}
