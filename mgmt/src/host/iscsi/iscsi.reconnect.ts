import type { Core, Service } from '../../core/api/ports.ts'
import type { HostPort } from '../overview/host.port.ts'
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
  { log }: Pick<Core, 'log'>,
  driver: IscsiDriver,
  store: ReturnType<typeof iscsiStore>,
  hosts: HostPort,
  retryMs: number,
): Connections {
  const problems = new Map<string, string>()
  const closing = new AbortController()
  let timer: NodeJS.Timeout | undefined
  /** One at a time: the initiator's files are shared by all targets. */
  let last: Promise<unknown> = Promise.resolve()
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const next = last.then(work, work)
    last = next.catch(() => {})
    return next
  }

  const connectNow = async (stored: StoredTarget, signal: AbortSignal) => {
    const { id, hostId, config } = stored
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
      log.warn({ target: config.target, problem }, 'iSCSI path missing')
    if (problem === '') problems.delete(id)
    else problems.set(id, problem)
    return failed
  }

  /** Reads the record again: the target may have been disconnected while this waited for its turn. */
  const reconnect = async (hostId: string, id: string) => {
    const stored = (await store.list(hostId)).find(each => each.id === id)
    if (stored !== undefined) await connectNow(stored, closing.signal)
  }
  const connectAll = async () => {
    for (const hostId of hosts.hostIds()) {
      for (const { id } of await store.list(hostId)) await inTurn(() => reconnect(hostId, id))
    }
  }
  const again = async () => {
    await connectAll().catch(error => {
      if (!closing.signal.aborted) log.error({ err: error }, 'iSCSI targets could not be connected')
    })
    if (!closing.signal.aborted) timer = setTimeout(() => void again(), retryMs)
  }

  /** Guests wait for these disks. */
  let reviving: Promise<void> | undefined
  const revive = () => {
    reviving ??= driver
      .revive()
      .catch(error => log.warn({ err: error }, 'iSCSI paths cannot be monitored'))
      .finally(() => {
        reviving = undefined
      })
  }
  let reviver: NodeJS.Timeout | undefined

  return {
    // Not awaited: a storage system that does not respond must not delay the start.
    async start() {
      void again()
      reviver = setInterval(revive, REVIVE_MS).unref()
    },
    async close() {
      closing.abort()
      clearTimeout(timer)
      clearInterval(reviver)
      await Promise.all([last, reviving])
    },
    connect: (target, signal) => inTurn(() => connectNow(target, AbortSignal.any([signal, closing.signal]))),
    forget: ({ id, hostId, config }) =>
      inTurn(async () => {
        await driver.disconnect(hostId, config.target)
        await store.delete(hostId, id)
        problems.delete(id)
      }),
    problemOf: id => problems.get(id),
  }
}
