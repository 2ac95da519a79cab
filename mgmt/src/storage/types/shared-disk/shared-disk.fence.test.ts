import { beforeEach, expect, it, vi } from 'vitest'
import { parseKeys, type Reservation } from '../../../system/disks/sg-persist.ts'
import { releaseLeftovers, reservationFence, reservationKeyOf } from './shared-disk.fence.ts'

/** Each host sees the disk under its own name, with two paths. */
const lun = vi.hoisted(() => ({
  keys: new Map<string, string>(),
  held: undefined as Reservation | undefined,
  down: new Set<string>(),
}))
vi.mock('../../../system/disks/scsi.ts', () => ({
  workingPaths: async (disk: string) => [`${disk}1`, `${disk}2`],
  rereadCacheMode: async () => {},
}))
vi.mock('../../../system/disks/sg-persist.ts', async original => {
  const command =
    (run: (path: string, key: string, other: string) => unknown) =>
    async (...all: Parameters<typeof run>) =>
      lun.down.has(all[0]) ? Promise.reject(new Error('timed out')) : run(...all)
  return {
    ...(await original<object>()),
    readKeys: command(() => [...lun.keys.values()]),
    readReservation: command(() => lun.held),
    register: command((path, key) => lun.keys.set(path, key)),
    isRegistered: command((path, key) => lun.keys.get(path) === key),
    reserve: command((_, key) => Object.assign(lun, { held: { key, isForRegistrants: true } })),
    clear: command(() => Object.assign(lun, { keys: new Map(), held: undefined })),
    preempt: command((path, key, other) => {
      if (lun.keys.get(path) !== key) throw new Error('reservation conflict')
      lun.keys = new Map([...lun.keys].filter(([, each]) => each !== other))
    }),
  }
})

function host(name: string) {
  const fence = reservationFence(
    name,
    () => [name],
    async () => {},
  )
  return { ...fence, ...(fence.reservations ?? expect.fail('no reservations')), key: reservationKeyOf(name) }
}
const [alpha, bravo] = [host('alpha'), host('bravo')]
const HOSTS = ['alpha', 'bravo']

beforeEach(async () => {
  Object.assign(lun, { keys: new Map(), held: undefined, down: new Set() })
  await Promise.all([alpha.register(), bravo.register()])
})

it('does not reserve a disk that an unregistered host may be writing to', async () => {
  expect([await alpha.reserve([...HOSTS, 'charlie']), lun.held]).toEqual([['charlie'], undefined])
})

it('notices a single path without the key', async () => {
  lun.keys.delete('bravo2')
  expect([await alpha.isRegistered(), await bravo.isRegistered()]).toEqual([true, false])
  lun.down = new Set(['bravo1', 'bravo2'])
  await expect(bravo.isRegistered()).rejects.toThrow('not responding')
})

it('revokes a key through the remaining path, after which that host cannot fence another', async () => {
  await alpha.reserve(HOSTS)
  lun.down.add('alpha1')
  await alpha.revoke([bravo.key])
  await expect(bravo.revoke([alpha.key])).rejects.toThrow('has kept the key')
  expect([...lun.keys.keys()]).toEqual(['alpha1', 'alpha2'])
})

it('confirms nothing without a reservation, or with a list of keys that it cannot read', async () => {
  await expect(alpha.revoke([bravo.key])).rejects.toThrow('lost its reservation')
  expect(parseKeys('  PR generation=0x3, 1 registered reservation key follows:\n    0x4c51\n')).toEqual(['0x4c51'])
  for (const output of ['', '  PR generation=0x3, 2 registered reservation keys follow:\n    0x4c51\n'])
    expect(() => parseKeys(output)).toThrow('incomplete')
})

it('clears the reservation of an earlier installation, but not that of another product', async () => {
  await alpha.reserve(HOSTS)
  await releaseLeftovers([{ path: 'new' }], 'new')
  expect([lun.held, lun.keys.size]).toEqual([undefined, 0])
  lun.held = { key: '0x1234', isForRegistrants: true }
  await releaseLeftovers([{ path: 'new' }], 'new')
  await expect(alpha.check()).rejects.toThrow('Another system has reserved the disk (key 0x1234)')
})
