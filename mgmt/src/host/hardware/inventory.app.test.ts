import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { judgeDisk, judgeSensor } from './inventory.rules.ts'
import { Inventory } from './inventory.schema.ts'
import { createInventoryService } from './inventory.service.ts'
import { simulatedInventory } from './sim-machine.ts'

describe('the parts of a host', () => {
  let server: TestApp
  let admin: object
  beforeAll(async () => {
    server = await testApp()
    admin = await server.logIn()
  })
  afterAll(() => server.close())

  it('are reported for each host, also if it reports little', async () => {
    const { items } = (await server.send('GET', '/api/v1/hosts', admin)).json()
    for (const host of items) {
      const response = await server.send('GET', `/api/v1/hosts/${host.id}/hardware`, admin)
      expect(response.statusCode).toBe(200)
      expect(() => Inventory.parse(response.json())).not.toThrow()
    }
    const unknown = await server.send('GET', `/api/v1/hosts/${newId()}/hardware`, admin)
    expect(unknown.json().code).toBe('not_found')
  })

  it('are readable by everyone who can read hosts', async () => {
    const path = `/api/v1/hosts/${server.deps.core.hostId}/hardware`
    expect((await server.send('GET', path, await server.token('viewer'))).statusCode).toBe(200)
    expect((await server.send('GET', path, {})).statusCode).toBe(401)
  })
})

it('are read only once in a while, however many clients ask, and a failure is not cached', async () => {
  let looks = 0
  let time = 1_000
  const hostId = newId()
  const collect = async () => {
    looks += 1
    if (looks === 1) throw new Error('gone')
    return simulatedInventory(0, time)
  }
  const hosts = { hostIds: () => [hostId], hostName: () => 'alpha' }
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => time)
  const service = createInventoryService({ collect }, hosts)
  await expect(service.get(hostId)).rejects.toThrow('gone')
  await Promise.all([service.get(hostId), service.get(hostId)])
  expect(looks).toBe(2)
  time += 20_000
  await service.get(hostId)
  expect(looks).toBe(3)
  service.forget(hostId)
  await service.get(hostId)
  expect(looks).toBe(4)
})

it("rates disks by their worst value, and sensors by their manufacturers' limits", () => {
  const health = {
    passed: true,
    temperatureCelsius: 40,
    powerOnHours: 1,
    wearPercent: 1,
    badSectors: 0,
    checkedAt: null,
    problem: null,
  }
  const label = (change: Partial<typeof health> | { passed: null }, rotational = false) =>
    judgeDisk({ rotational, health: { ...health, ...change } }).label
  expect(label({})).toBe('Healthy')
  expect(label({ passed: false, badSectors: 3 })).toBe('Failing')
  expect(label({ badSectors: 3 })).toBe('3 bad sectors')
  expect(label({ wearPercent: 95 })).toBe('95 % wear')
  expect([label({ temperatureCelsius: 60 }), label({ temperatureCelsius: 60 }, true)]).toEqual(['Healthy', 'Too hot'])
  expect(label({ passed: null })).toBe('Not reported')
  const sensor = { chip: 'c', label: 'l', celsius: 70, highCelsius: 70, criticalCelsius: 90 }
  expect(judgeSensor(sensor).label).toBe('Too hot')
  expect(judgeSensor({ ...sensor, celsius: 95 }).label).toBe('Critical')
  expect(judgeSensor({ ...sensor, highCelsius: 0, criticalCelsius: null }).label).toBe('Normal')
})
