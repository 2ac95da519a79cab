import { expect, it } from 'vitest'
import { connectionOf, missingPaths, pathsOf, surplusControllers } from './nvme.plan.ts'

const nqn = 'nqn.2026-12.com.example:flash'
const config = { nqn, portals: ['192.0.2.1:4420', '[2001:db8::1]:4420'] }
const wanted = pathsOf([config, config])
const at = (address: string, isLive = true) => ({ nqn, address, port: 4420, name: address, isLive, namespaces: [] })

it('connects each missing path once, and leaves reconnecting to the kernel', () => {
  expect(missingPaths(wanted, [at('192.0.2.1', false)])).toEqual([{ nqn, address: '2001:db8::1', port: 4420 }])
})

it.each([
  ['a live configured path', at('192.0.2.1'), true],
  ['a lost configured path', at('192.0.2.1', false), false],
  ['another surplus path', at('192.0.2.8'), false],
])('whether a surplus path is replaced by %s', (_, other, isReplaced) => {
  expect(surplusControllers(wanted, [at('192.0.2.9'), other])[0]).toMatchObject({ name: '192.0.2.9', isReplaced })
})

it.each([
  ['connecting', [at('192.0.2.1')]],
  ['connected', [at('192.0.2.1'), at('2001:db8::1')]],
  ['degraded', [at('192.0.2.1'), at('2001:db8::1', false)]],
  ['disconnected', [at('192.0.2.1', false)]],
])('is %s', (status, controllers) => {
  expect(connectionOf(config, controllers, new Map()).status).toBe(status)
})
