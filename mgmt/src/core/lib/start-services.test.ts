import { pino } from 'pino'
import { expect, it, vi } from 'vitest'
import { testWorkers } from '../../testing/core.ts'
import { startServices } from './start-services.ts'

const log = pino({ level: 'silent' })
const service = (start: () => Promise<void>, closed: string[] = [], name = '') => ({
  start,
  close: async () => {
    closed.push(name)
  },
})

it('is not healthy before the last service has started', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  const services = startServices(
    { hosts: service(async () => {}), vms: service(() => promise) },
    { workers: testWorkers(), log },
  )
  expect(() => services.check()).toThrow('not started: hosts, vms')
  const start = services.start()
  await vi.waitFor(() => expect(() => services.check()).toThrow(/^not started: vms$/), 30_000)
  resolve()
  await start
  expect(() => services.check()).not.toThrow()
})

it('retries a failed service, starts the others in the meantime, and stops them in reverse order', async () => {
  vi.useFakeTimers()
  const closed: string[] = []
  let works = false
  const broken = service(async () => (works ? undefined : Promise.reject(new Error('no pool'))), closed, 'storage')
  const services = startServices(
    { storage: broken, vms: service(async () => {}, closed, 'vms') },
    { workers: testWorkers(), log },
  )
  await services.start()
  expect(() => services.check()).toThrow(/^not started: storage$/)
  works = true
  await vi.advanceTimersByTimeAsync(10_000)
  expect(() => services.check()).not.toThrow()
  await services.close()
  expect(closed).toEqual(['storage', 'vms'])
  vi.useRealTimers()
})
