import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { domainReader } from './domain-reader.ts'
import { oomKills } from './oom-kills.ts'
import { slowStops } from './slow-stops.ts'

const XML = "<domain type='kvm'><name>web</name><uuid>a</uuid></domain>"
/** libvirt's state and reason. */
const [RUNNING, CRASHED] = [
  ['1', '1'],
  ['5', '3'],
]

async function host() {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-stops-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const qemu = { startedAt: 1, isEnding: true }
  const newStops = () =>
    slowStops(directory, { startedAt: async () => qemu.startedAt, isEnding: async () => qemu.isEnding })
  /** As a service that has just started reads it. */
  const powerIn = async ([state = '', reason = '']: string[]) => {
    const values = new Map(Object.entries({ 'state.state': state, 'state.reason': reason }))
    const virsh = {
      describe: async () => ({ stats: { name: 'web', values }, inactive: XML, live: XML }),
      unlessGone: (_: string, read: () => unknown) => read(),
    }
    const kills = oomKills(() => 0, join(directory, 'oom'))
    return (await domainReader(virsh as never, new Map(), undefined, kills, newStops()).get('a'))?.power
  }
  return { qemu, stops: newStops(), powerIn }
}

it('a VM whose QEMU ends long after its stop is off, and its next crash is one again', async () => {
  const { qemu, stops, powerIn } = await host()
  await stops.noting('a', async () => 'ended-late')
  expect([await powerIn(RUNNING), await powerIn(CRASHED)]).toEqual(['running', 'off'])
  qemu.startedAt = Date.now() + 1_000
  expect([await powerIn(RUNNING), await powerIn(CRASHED)]).toEqual(['running', 'crashed'])
})

it('neither a stop in time nor a refused one hides a later crash', async () => {
  const { stops, powerIn } = await host()
  await stops.noting('a', async () => 'ended')
  expect(await powerIn(CRASHED)).toBe('crashed')
  await expect(stops.noting('a', () => Promise.reject(new Error('access denied')))).rejects.toThrow('access denied')
  expect(await powerIn(CRASHED)).toBe('crashed')
})

it.each([
  [true, 'off'],
  [false, 'crashed'],
])('a stop that has timed out hides a later crash only if it has reached QEMU (%s)', async (isEnding, power) => {
  const { qemu, stops, powerIn } = await host()
  qemu.isEnding = isEnding
  const timeout = new VirshError('destroy', 'no response within 60 s')
  await expect(stops.noting('a', () => Promise.reject(timeout))).rejects.toBe(timeout)
  vi.setSystemTime(Date.now() + 300_000)
  onTestFinished(() => void vi.useRealTimers())
  expect([await powerIn(RUNNING), await powerIn(CRASHED)]).toEqual(['running', power])
})
