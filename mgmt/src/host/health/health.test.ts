import { expect, test, vi } from 'vitest'
import { createHealth } from './health.ts'

const well = async () => {}
const ill = async () => {
  throw new Error('libvirtd is not running')
}
const silent = () => new Promise<void>(() => {})

test('all parts are healthy', async () => {
  const health = createHealth('1.0', { store: well, libvirt: well })
  expect(await health.report()).toEqual({
    status: 'ok',
    version: '1.0',
    workers: [],
    checks: { store: null, libvirt: null },
  })
})

test('the public summary names neither part nor reason', async () => {
  const health = createHealth('1.0', { store: well, libvirt: ill })
  expect(await health.summary()).toEqual({ status: 'degraded', version: '1.0' })
  expect((await health.report()).checks).toEqual({ store: null, libvirt: 'libvirtd is not running' })
})

test('a part that does not respond is not healthy', async () => {
  const health = createHealth('1.0', { ovs: silent }, { deadlineMs: 20 })
  expect((await health.report()).checks.ovs).toBe('no response within 20 ms')
})

test('a failure is logged once, and so is the recovery', async () => {
  let broken = true
  const told: string[] = []
  const health = createHealth(
    '1.0',
    { well, libvirt: async () => (broken ? await ill() : undefined) },
    { maxAgeMs: 0, onChange: (check, error) => told.push(`${check}: ${error?.message ?? 'well'}`) },
  )
  await health.report()
  await health.report()
  broken = false
  await health.report()
  await health.report()
  expect(told).toEqual(['libvirt: libvirtd is not running', 'libvirt: well'])
})

test('failed parts are checked until they recover, healthy ones are not', async () => {
  let [broken, looks] = [true, 0]
  const part = async () => {
    looks += 1
    if (broken) await ill()
  }
  const health = createHealth('1.0', { part }, { maxAgeMs: 0 })
  expect([health.lastStatus(), looks]).toEqual(['ok', 0])
  await health.report()
  expect(health.lastStatus()).toBe('degraded')
  broken = false
  await vi.waitFor(() => expect(health.lastStatus()).toBe('ok'), 30_000)
  const before = looks
  expect([health.lastStatus(), looks]).toEqual(['ok', before])
})

test('concurrent requests share one check', async () => {
  let looks = 0
  const count = async () => {
    looks += 1
  }
  const health = createHealth('1.0', { count })
  await Promise.all([health.summary(), health.summary(), health.report()])
  await health.summary()
  expect(looks).toBe(1)
})

test('the next check detects changes', async () => {
  let broken = true
  const health = createHealth('1.0', { part: async () => (broken ? await ill() : undefined) }, { maxAgeMs: 0 })
  expect((await health.summary()).status).toBe('degraded')
  broken = false
  expect((await health.summary()).status).toBe('ok')
})
