import { expect, it, vi } from 'vitest'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { parseDomainStats } from '../../system/libvirt/virsh-output.ts'
import { awaitStart, startMsOf, stopDomain } from './deadlines.ts'

vi.mock('node:timers/promises', () => ({ setTimeout: () => new Promise(setImmediate) }))

const [RUNNING, STARTING, OFF] = [
  [1, 1],
  [3, 11],
  [5, 6],
] as const
const timedOut = () => Promise.reject(new VirshError('start', 'no response within 1 ms', true))

/** The last state stays. */
function libvirtWith(...states: (readonly [number, number])[]) {
  const destroy = vi.fn(async () => {})
  const next = async () => {
    const [state, reason] = (states.length > 1 ? states.shift() : states[0]) ?? []
    return parseDomainStats(`Domain: 'a'\n  state.state=${state}\n  state.reason=${reason}\n`)
  }
  return { destroy, virsh: { destroy, states: next } as unknown as Virsh }
}

it.each([
  ['', 632],
  ['<memoryBacking><hugepages/></memoryBacking>', 2168],
  ['<devices><hostdev type="pci"/></devices>', 2168],
])('a start with 512 GiB and "%s" may take %i s', (more, seconds) =>
  expect(startMsOf(`<domain><memory unit="GiB">512</memory>${more}</domain>`)).toBe(seconds * 1000),
)

it('a start that outlasts its limit has the result of its domain', async () => {
  const late = libvirtWith(OFF, STARTING, STARTING, RUNNING)
  await awaitStart(late.virsh, 'a', timedOut(), 60_000)
  await expect(awaitStart(libvirtWith(STARTING, OFF).virsh, 'a', timedOut(), 60_000)).rejects.toThrow('failed to start')
  const hung = libvirtWith(STARTING)
  await expect(awaitStart(hung.virsh, 'a', timedOut(), 20)).rejects.toThrow('was stopped')
  expect([late.destroy.mock.calls.length, hung.destroy.mock.calls.length]).toEqual([0, 1])
})

it('a stop succeeds when QEMU ends after libvirt has given up', async () => {
  const { virsh, destroy } = libvirtWith(RUNNING, RUNNING, OFF)
  destroy.mockRejectedValueOnce(new VirshError('destroy', 'Failed to terminate process 7 with SIGKILL: busy'))
  await stopDomain(virsh, 'a')
  destroy.mockRejectedValueOnce(new VirshError('destroy', 'access denied'))
  await expect(stopDomain(virsh, 'a')).rejects.toThrow('access denied')
})
