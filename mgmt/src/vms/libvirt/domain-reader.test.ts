import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { domainReader } from './domain-reader.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const IDS = ['hung', 'healthy']
const xmlOf = (id: string) => `<domain type='kvm'><name>${id}</name><uuid>${id}</uuid></domain>`

/** libvirt holds the mutex of one domain, so it can neither describe that one nor list any. */
function hostWithHungDomain() {
  const mutex = Promise.withResolvers<void>()
  const virsh = {
    ping: vi.fn(async () => {}),
    listWhenReady: vi.fn(() => mutex.promise.then(() => IDS.map(id => ({ id, name: id })))),
    describe: vi.fn(async (id: string) => {
      if (id === 'hung') await mutex.promise
      return { stats: { name: id, values: new Map([['state.state', '5']]) }, inactive: xmlOf(id), live: xmlOf(id) }
    }),
    unlessGone: <T>(_: string, read: () => Promise<T>) => read(),
    diskErrors: async () => '',
  }
  const files = async () => new Map(IDS.map(id => [id, { inactive: xmlOf(id), live: undefined }]))
  return { virsh, release: mutex.resolve, reader: domainReader(virsh, new Map(), files) }
}

const outcomeOf = async (work: Promise<unknown>) =>
  (await Promise.all([work.catch(error => error), vi.runAllTimersAsync()]))[0]

test('a hung domain is listed as unknown, and libvirt gets no further request that would hang', async () => {
  const { virsh, reader, release } = hostWithHungDomain()
  for (let round = 0; round < 3; round++) {
    expect(await outcomeOf(reader.list())).toMatchObject([{ name: 'hung', power: 'unknown' }, { power: 'off' }])
    expect(await outcomeOf(reader.get('hung'))).toMatchObject({ code: 'unavailable' })
    expect(await reader.get('healthy')).toMatchObject({ power: 'off' })
  }
  expect(virsh.listWhenReady).toHaveBeenCalledOnce()
  expect(virsh.describe.mock.calls.filter(([id]) => id === 'hung')).toHaveLength(1)
  release()
  expect(await reader.list()).toMatchObject([{ power: 'off' }, { power: 'off' }])
})

test('reads that arrive during another one share a new one', async () => {
  const { virsh, reader, release } = hostWithHungDomain()
  const reads = [reader.get('hung'), reader.get('hung'), reader.get('hung')]
  release()
  await Promise.all(reads)
  expect(virsh.describe).toHaveBeenCalledTimes(2)
})

test('the list fails when libvirtd stops responding while it is read', async () => {
  const { virsh, reader } = hostWithHungDomain()
  virsh.ping.mockResolvedValueOnce().mockRejectedValue(new Error('no response'))
  expect(await outcomeOf(reader.list())).toEqual(new Error('no response'))
})
