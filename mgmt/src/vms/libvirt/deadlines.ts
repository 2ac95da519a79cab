import { totalmem } from 'node:os'
import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { elements, find, parseXml } from '../../core/lib/xml.ts'
import { START_MS, type Virsh } from '../../system/libvirt/virsh.ts'
import { isNotRunning, isStillEnding, isTimedOut } from '../../system/libvirt/virsh-error.ts'
import { numberOf } from '../../system/libvirt/virsh-output.ts'
import { memoryOf } from '../domain-xml/parse.ts'

/** libvirt continues a start or a stop that is no longer waited for, so their results are those of the domain. */

const POLL_MS = 1_000
/** For each GiB of memory. With huge pages or passthrough, QEMU allocates and clears all of it first. */
const GIB_MS = { onDemand: 1_000, inAdvance: 4_000 }
const [PAUSED, SHUT_OFF] = [3, 5]
const PAUSED_STARTING = 11

export function startMsOf(xml: string): number {
  const root = parseXml(xml)
  const hasPci = elements(find(root, 'devices'), 'hostdev').some(({ attributes }) => attributes.type === 'pci')
  const isInAdvance = hasPci || find(root, 'memoryBacking', 'hugepages') !== undefined
  return START_MS + Math.ceil(memoryOf(root).memoryMiB / 1024) * (isInAdvance ? GIB_MS.inAdvance : GIB_MS.onDemand)
}

/** Undefined while it is starting, or libvirt does not tell. */
async function stateOf(virsh: Virsh, id: string): Promise<'on' | 'off' | undefined> {
  const [stats] = await virsh.states(id).catch(() => [])
  if (stats === undefined) return undefined
  const [state, reason] = [numberOf(stats, 'state.state'), numberOf(stats, 'state.reason')]
  if (state === PAUSED && reason === PAUSED_STARTING) return undefined
  return state === SHUT_OFF ? 'off' : 'on'
}

/** Waits for a start that was given `ms`, and as long again. A VM that is still starting then is stopped. */
export async function awaitStart(virsh: Virsh, id: string, start: Promise<void>, ms: number): Promise<void> {
  try {
    await start
  } catch (cause) {
    if (!isTimedOut(cause)) throw cause
    let before: string | undefined
    const settled = async () => {
      const state = await stateOf(virsh, id)
      // A libvirtd that was hanging may respond just before it begins the start.
      const isSure = state === 'on' || state === before
      before = state
      return isSure && state
    }
    const state = await pollUntil(settled, { everyMs: POLL_MS, forMs: ms })
    if (state === 'on') return
    if (state === 'off') throw new ApiError('unavailable', 'The VM failed to start. Check the host log.', { cause })
    await stopDomain(virsh, id)
    const message = `The VM did not start within ${Math.round((2 * ms) / 1000)} seconds, and was stopped. Check its storage and the host log.`
    throw new ApiError('unavailable', message, { cause })
  }
}

/** The kernel may need minutes to free the memory of a large VM, which has at most that of the host. */
export async function stopDomain(virsh: Virsh, id: string): Promise<'ended' | 'ended-late'> {
  try {
    await virsh.destroy(id)
    return 'ended'
  } catch (error) {
    if (isNotRunning(error)) return 'ended'
    if (!isTimedOut(error) && !isStillEnding(error)) throw error
    const forMs = Math.ceil(totalmem() / 2 ** 30) * GIB_MS.onDemand
    if (!(await pollUntil(async () => (await stateOf(virsh, id)) === 'off', { everyMs: POLL_MS, forMs }))) throw error
    return 'ended-late'
  }
}
