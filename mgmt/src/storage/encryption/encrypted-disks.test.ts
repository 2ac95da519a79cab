import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { createSimDisks, type SimDisks } from '../disks/disk.driver.sim.ts'
import { encryptedDisks } from './encrypted-disks.ts'
import { createSimEncryption } from './encryption.driver.sim.ts'
import type { EncryptionDriver } from './encryption.driver.ts'
import { hostKeysIn } from './host-keys.ts'

const [OLD, NEW] = ['café at seven', 'tea at eleven']
const IDS = ['DATA1', 'DATA2', 'DATA3'].map(name => `ata-Simulated_SSD_${name}`)
const { signal } = new AbortController()
let directory: string
let machine: SimDisks

/** The disks of one pool, as a host sees them that has just booted. */
const afterBoot = (change: (driver: EncryptionDriver) => Partial<EncryptionDriver> = () => ({}), isShared = false) => {
  const driver = createSimEncryption(machine, join(directory, 'headers.json'))
  const encryption = { driver: { ...driver, ...change(driver) }, keys: hostKeysIn(join(directory, 'keys')) }
  return encryptedDisks(encryption, { id: 'pool', label: 'label', isShared }, async () => {})
}
const unlocks = (passphrase: string) =>
  afterBoot()
    .unlock(passphrase)
    .then(
      () => true,
      () => false,
    )

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'encrypted-disks-'))
  machine = createSimDisks()
  await afterBoot().add(IDS.slice(0, 2), OLD, signal)
})
afterEach(() => rm(directory, { recursive: true }))

test('they are locked after a boot, until the passphrase is given, however its accents are typed', async () => {
  const disks = afterBoot()
  await expect(disks.connect()).rejects.toThrow('The pool is locked')
  await expect(disks.unlock(NEW)).rejects.toMatchObject({ status: 422 })
  await disks.unlock(OLD.normalize('NFD'))
  await disks.connect()
  expect(await disks.devices()).toHaveLength(2)
})

test('the key of the host unlocks them, also later disks and after another passphrase, until it is turned off', async () => {
  await afterBoot().unlockAutomatically(OLD, true)
  await afterBoot().add(IDS.slice(2), OLD, signal)
  await afterBoot().changePassphrase(OLD, NEW)
  const disks = afterBoot()
  await disks.connect()
  expect(await disks.devices()).toHaveLength(3)
  await disks.unlockAutomatically(NEW, false)
  await expect(afterBoot().connect()).rejects.toThrow('The pool is locked')
  expect(await readdir(join(directory, 'keys'))).toEqual([])
})

test('a host without encryption keeps no key', async () => {
  const disks = afterBoot(() => ({ isPartitionEncrypted: async () => false }))
  await expect(disks.unlockAutomatically(OLD, true)).rejects.toMatchObject({ code: 'illegal_state' })
  expect(await readdir(directory)).toEqual(['headers.json'])
})

test.each([0, 1, 2, 3])('a change of the passphrase that ends after %i steps can be repeated', async steps => {
  let left = steps
  const step = (work: () => Promise<void>) => (left-- > 0 ? work() : Promise.reject(new Error('power failure')))
  const disks = afterBoot(driver => ({
    addKey: (...args) => step(() => driver.addKey(...args)),
    removeKey: (...args) => step(() => driver.removeKey(...args)),
  }))
  await expect(disks.changePassphrase(OLD, NEW)).rejects.toThrow('power failure')
  await afterBoot().changePassphrase((await unlocks(OLD)) ? OLD : NEW, NEW)
  expect([await unlocks(OLD), await unlocks(NEW)]).toEqual([false, true])
})

test('a disk that is disconnected is noticed', async () => {
  const disks = afterBoot()
  await disks.unlock(OLD)
  await disks.connect()
  machine.fill(IDS[0] ?? '', null)
  await expect(disks.requireConnected()).rejects.toThrow('A disk of this pool is missing')
})

test('a damaged header is reported, and its disk stays in use', async () => {
  const disks = afterBoot(() => ({ hasHeader: async () => false }))
  await disks.unlock(OLD)
  await disks.connect()
  await disks.requireConnected()
  expect(await disks.headerProblem()).toContain('is damaged')
})

test('no disk is encrypted when one of the chosen ones is not blank', async () => {
  const chosen = [...IDS.slice(2), 'ata-Simulated_HDD_PHOTOS']
  await expect(afterBoot().add(chosen, OLD, signal)).rejects.toThrow('is not blank')
  expect(machine.now().filter(({ content }) => content === 'crypto_LUKS')).toHaveLength(2)
})

test('a key that cannot be tested is not taken for a wrong one, so the missing copy is reported', async () => {
  await afterBoot().unlockAutomatically(OLD, true)
  const disks = afterBoot(() => ({ slotOf: () => Promise.reject(new Error('Cannot allocate memory')) }), true)
  await disks.connect()
  expect(await disks.headerProblem()).toContain('Cannot allocate memory')
})

test('a header that cannot be copied is reported until a later attempt succeeds, and the disks are usable', async () => {
  await afterBoot().unlockAutomatically(OLD, true)
  let isFull = true
  const saveHeader = async () => {
    if (isFull) throw new Error('No space left on device')
  }
  const disks = afterBoot(() => ({ saveHeader }), true)
  await disks.connect()
  expect(await disks.devices()).toHaveLength(2)
  expect(await disks.headerProblem()).toContain('No space left')
  isFull = false
  vi.setSystemTime(Date.now() + 60_000)
  onTestFinished(() => void vi.useRealTimers())
  await disks.grow()
  expect(await disks.headerProblem()).toBeUndefined()
})
