import { ACCESS_CHECK_MS } from '../../core/api/access.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Principal } from '../../core/api/http.ts'
import type { Core } from '../../core/api/ports.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { TerminalDriver } from './terminal.driver.ts'
import { IDLE_MINUTES } from './terminal.rules.ts'
import type { TerminalMessage } from './terminal.schema.ts'

type Size = Pick<TerminalMessage, 'columns' | 'rows'>
export type TerminalService = ReturnType<typeof createTerminalService>

const MAX_OPEN = 8
const disabled = () => new ApiError('illegal_state', "The terminal is disabled. Enable it in the host's console menu.")

/** Root shells on this host. Root can read the keys of the whole cluster (ADR 194). */
export function createTerminalService(
  { log }: Pick<Core, 'log'>,
  driver: TerminalDriver,
  hosts: Pick<HostPort, 'hostIds'>,
) {
  let openCount = 0
  const isEnabled = (hostId: string): boolean => {
    if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
    return driver.isEnabled()
  }

  return {
    isEnabled,

    /** Throws unless this caller may try to open a shell. The users of other sites count as tokens. */
    admit(hostId: string, caller: Principal | undefined): void {
      if (caller?.via !== 'session' || caller.role !== 'administrator')
        throw new ApiError('forbidden', 'Only administrators who are logged in at this site can open a terminal.')
      if (!isEnabled(hostId)) throw disabled()
    },

    /** The stream fails with the reason when the terminal is idle or gets disabled. Read it at once. */
    open(first: Size) {
      if (!driver.isEnabled()) throw disabled()
      if (openCount >= MAX_OPEN) throw new ApiError('unavailable', 'Too many terminals are open. Close one first.')
      const { stream, resize } = driver.openShell()
      openCount++
      let usedAt = performance.now()
      const touch = () => {
        usedAt = performance.now()
      }
      const watch = repeatEvery(ACCESS_CHECK_MS, () => {
        if (!driver.isEnabled()) stream.destroy(disabled())
        else if (performance.now() - usedAt > IDLE_MINUTES * 60_000)
          stream.destroy(new ApiError('illegal_state', `The terminal was idle for ${IDLE_MINUTES} minutes.`))
      })
      stream.on('data', touch).once('close', () => {
        watch.stop()
        openCount--
      })

      // Dragging a window causes many sizes, of which only the newest is applied.
      let wanted = first
      let resized = new Promise<unknown>(resolve => stream.once('data', resolve))
      const setSize = (size: Size) => {
        wanted = size
        resized = resized
          .then(() => (size === wanted ? resize(size) : undefined))
          .catch(err => stream.destroyed || log.warn({ err }, 'a terminal was not resized'))
      }
      setSize(first)
      return { stream, touch, setSize }
    },
  }
}
