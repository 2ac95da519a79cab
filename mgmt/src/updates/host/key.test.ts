import { generateKeyPairSync, type KeyObject } from 'node:crypto'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { pemOf, type UpdateKeys } from '../../core/lib/signatures.ts'
import { testBundle } from '../../testing/update-bundle.ts'
import { loadUpdateKeys } from './key.ts'
import { stagingArea } from './staging.ts'

const first = generateKeyPairSync('ed25519')
const spare = generateKeyPairSync('ed25519')
const third = generateKeyPairSync('ed25519')

let stateDir: string
beforeEach(async () => {
  stateDir = await mkdtemp(join(tmpdir(), 'lqx-keys-'))
})
afterEach(() => rm(stateDir, { recursive: true }))

/** The keys of a host that boots an image with these. */
async function boot(trusted: KeyObject[], withdrawn: KeyObject[] = []): Promise<UpdateKeys> {
  const image = join(stateDir, 'image')
  await mkdir(image, { recursive: true })
  await writeFile(join(image, 'update.pub'), pemOf(trusted))
  await writeFile(join(image, 'withdrawn.pub'), pemOf(withdrawn))
  return await loadUpdateKeys({ updateKeyFile: join(image, 'update.pub'), stateDir }, { warn: vi.fn() })
}
const area = () => stagingArea(join(stateDir, 'update'))
const receive = (keys: UpdateKeys, signer: KeyObject) =>
  area().receive(Readable.from([testBundle('2.0', {}, signer)]), { keys, accept() {} })

it('accepts an update that the spare key has signed, and none of another key', async () => {
  const keys = await boot([first.publicKey, spare.publicKey])
  expect(await receive(keys, spare.privateKey)).toMatchObject({ version: '2.0' })
  await expect(receive(keys, third.privateKey)).rejects.toThrow('another key')
})

it('refuses a withdrawn key, also after a rollback to a version that trusts it', async () => {
  const updated = await boot([spare.publicKey, third.publicKey], [first.publicKey])
  await expect(receive(updated, first.privateKey)).rejects.toThrow('has been withdrawn')
  const rolledBack = await boot([first.publicKey, spare.publicKey])
  await expect(receive(rolledBack, first.privateKey)).rejects.toThrow('has been withdrawn')
  expect(await receive(rolledBack, spare.privateKey)).toMatchObject({ version: '2.0' })
})

it('discards an update that was received before its key was withdrawn', async () => {
  const before = await boot([first.publicKey, spare.publicKey])
  await receive(before, first.privateKey)
  await area().cleanUp(before)
  expect(await area().staged()).toBeDefined()
  await area().cleanUp(await boot([spare.publicKey], [first.publicKey]))
  expect(await area().staged()).toBeUndefined()
})

it('repairs a damaged list of withdrawn keys from the image', async () => {
  await writeFile(join(stateDir, 'withdrawn.pub'), pemOf([first.publicKey]).replace(/\n.{8}/, '\n'))
  await boot([spare.publicKey], [first.publicKey])
  expect(pemOf((await boot([first.publicKey, spare.publicKey])).trusted)).toBe(pemOf([spare.publicKey]))
})
