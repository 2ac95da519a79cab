import { isIPv6 } from 'node:net'
import { describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import {
  type Adapter,
  type Assignment,
  addressAt,
  freeNumber,
  meshAddressOf,
  planAssignments,
  tunnelKeyOf,
} from './overlay.rules.ts'

it('every host has an address, and every network a number, by its id alone', () => {
  const ids = Array.from({ length: 200 }, newId)
  expect(ids.every(id => isIPv6(meshAddressOf(id)))).toBe(true)
  expect(new Set(ids.map(meshAddressOf)).size).toBe(200)
  for (const key of ids.map(tunnelKeyOf)) {
    expect(key).toBeGreaterThan(0)
    expect(key).toBeLessThanOrEqual(16_000_000)
  }
})

describe('addresses', () => {
  const network = { id: 'n', subnet: '10.9.0.0/29' }
  const adapter = (mac: string, hostId = 'here'): Adapter => ({ id: mac, mac, networkId: 'n', vmName: mac, hostId })
  const has = (number: number, mac: string): Assignment => ({ networkId: 'n', number, mac, revision: 1 })
  const plan = (adapters: Adapter[], assignments: Assignment[]) =>
    planAssignments([network], adapters, assignments, ({ hostId }) => hostId === 'here')

  it('are those after the gateway, up to the end of the subnet', () => {
    expect(freeNumber(network.subnet, new Set())).toBe(2)
    expect(freeNumber(network.subnet, new Set([2, 3, 5]))).toBe(4)
    expect(freeNumber(network.subnet, new Set([2, 3, 4, 5, 6]))).toBeUndefined()
  })

  it('can be fixed: the former one is released afterwards, and no other adapter loses or takes it', () => {
    const fixed = (number: number, hostId = 'here') => ({
      ...adapter('a', hostId),
      fixedAddress: addressAt(network.subnet, number),
    })
    expect(plan([fixed(5)], [has(2, 'a')])).toMatchObject({ assign: [{ number: 5 }], release: [] })
    expect(plan([fixed(5)], [has(2, 'a'), has(5, 'a')])).toMatchObject({ assign: [], release: [{ number: 2 }] })
    expect(plan([adapter('b'), fixed(2, 'elsewhere')], []).assign).toMatchObject([{ number: 3, mac: 'b' }])
    expect(plan([adapter('b'), fixed(2)], [has(2, 'b')])).toMatchObject({ assign: [{ number: 3 }], release: [] })
    expect(plan([fixed(7)], []).assign).toMatchObject([{ number: 2 }])
  })

  it('are assigned once, by the host of the VM', () => {
    const { assign, release } = plan([adapter('a'), adapter('b'), adapter('c', 'elsewhere')], [has(2, 'a')])
    expect(assign).toEqual([{ networkId: 'n', number: 3, mac: 'b' }])
    expect(release).toEqual([])
  })

  it('are released when the adapter is gone, or has two', () => {
    expect(plan([adapter('a')], [has(4, 'a'), has(2, 'a'), has(3, 'gone')]).release).toEqual([
      has(4, 'a'),
      has(3, 'gone'),
    ])
  })

  it('can run out', () => {
    const adapters = ['a', 'b', 'c', 'd', 'e', 'f'].map(mac => adapter(mac))
    const { assign, full } = plan(adapters, [])
    expect(assign.map(({ number }) => number)).toEqual([2, 3, 4, 5, 6])
    expect(full).toEqual(['n'])
  })
})
