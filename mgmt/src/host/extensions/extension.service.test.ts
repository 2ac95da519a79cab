import { createHash, generateKeyPairSync } from 'node:crypto'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { KEYS, TRUSTED } from '../../testing/update-bundle.ts'
import { createSimExtensionDriver } from './extension.driver.sim.ts'
import type { ExtensionDriver } from './extension.driver.ts'
import type { ExtensionPeers } from './extension.peers.ts'
import { createExtensionService } from './extension.service.ts'
import { encodeExtensionHead } from './extension-file.schema.ts'

const HOSTS = ['alpha', 'bravo', 'charlie']
const hosts = { hostIds: () => HOSTS, hostName: (id: string) => id }
const silent = { info: () => {}, warn: () => {} } as never

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'extensions-'))
})
afterEach(() => rm(directory, { recursive: true }))

const alone: ExtensionPeers = { hostIds: () => ['alpha'], open: async () => undefined }

function serviceOn(change: Partial<ExtensionDriver> = {}, peers = alone, hostId = 'alpha') {
  const changed: string[] = []
  const events = { resource: (_kind: string, id: string) => void changed.push(id) } as never
  const driver = { ...createSimExtensionDriver({ directory, version: '1.0', hostIds: async () => HOSTS }), ...change }
  const core = { events, log: silent, hostId }
  return { changed, service: createExtensionService(core, driver, hosts, () => TRUSTED, peers, 1) }
}

it('activates and deactivates an extension of this host, or of another', async () => {
  const { service, changed } = serviceOn()
  expect(await service.status('ceph')).toEqual({ state: 'available', version: '1.0', sizeBytes: 68_000_000 })
  await service.activate('ceph')
  await service.activate('ceph')
  expect((await service.status('ceph')).state).toBe('active')
  expect((await service.status('ceph', 'bravo')).state).toBe('available')
  await service.activate('ceph', 'bravo')
  await service.deactivate('ceph')
  await service.deactivate('ceph')
  expect((await service.status('ceph')).state).toBe('available')
  expect(changed).toEqual(['alpha', 'bravo', 'alpha'])
})

it('marks one as used again that could not be deactivated, so that it is active after the next boot', async () => {
  const marked: string[] = []
  const { service } = serviceOn({
    read: async () => ({ state: 'active', version: '1.0', sizeBytes: 7 }),
    activate: async hostId => void marked.push(hostId),
    used: async () => (marked.length === 0 ? [] : ['ceph']),
  })
  await service.activate('ceph')
  await service.activate('ceph')
  expect(marked).toEqual(['alpha'])
})

it('reports what to do when the host has none', async () => {
  const { service } = serviceOn()
  expect(await service.status('ceph', 'charlie')).toEqual({ state: 'missing', version: null, sizeBytes: null })
  await expect(service.activate('ceph', 'charlie')).rejects.toMatchObject({
    code: 'illegal_state',
    message: expect.stringContaining('charlie does not have the Ceph extension'),
  })
  await expect(service.status('ceph', 'delta')).rejects.toMatchObject({ code: 'not_found' })
})

it('reports that a file is damaged or not signed, which systemd refuses', async () => {
  const { service } = serviceOn({ activate: () => Promise.reject(new Error('the unit failed')) })
  await expect(service.activate('ceph')).rejects.toMatchObject({ code: 'verification_failed' })
})

describe('an uploaded extension', () => {
  const programs = Buffer.alloc(10_000, 'programs')
  const file = (version: string, key = KEYS.privateKey, content = programs) => {
    const sha256 = createHash('sha256').update(programs).digest('hex')
    return Buffer.concat([encodeExtensionHead({ name: 'ceph', version, bytes: programs.length, sha256 }, key), content])
  }
  /** In pieces that end anywhere. */
  const sent = (bytes: Buffer) =>
    Readable.from([bytes.subarray(0, 100), bytes.subarray(100, 5000), bytes.subarray(5000)])

  it('can be activated', async () => {
    const { service } = serviceOn()
    expect(await service.receive('charlie', sent(file('1.0')))).toMatchObject([{ name: 'ceph', state: 'available' }])
    await service.activate('ceph', 'charlie')
    expect((await service.status('ceph', 'charlie')).state).toBe('active')
  })

  it.each([
    ['nothing', Buffer.alloc(0), /not a LimiQuantix system extension/],
    ['anything', Buffer.alloc(9000, 'x'), /not a LimiQuantix system extension/],
    ['one with another key', file('1.0', generateKeyPairSync('ed25519').privateKey), /not signed with the key/],
    ['one that was cut off', file('1.0').subarray(0, 9000), /truncated or damaged/],
    ['one that is too long', Buffer.concat([file('1.0'), Buffer.from('x')]), /truncated or damaged/],
    ['a damaged one', file('1.0', KEYS.privateKey, Buffer.alloc(10_000, 'Programs')), /truncated or damaged/],
    ['one of an older version', file('0.9'), /belongs to version 0.9, and the host runs 1.0/],
  ])('is not %s', async (_, bytes, message) => {
    const { service } = serviceOn()
    await expect(service.receive('charlie', sent(bytes))).rejects.toThrow(message)
    expect(await readdir(join(directory, 'charlie'))).toEqual([])
  })

  it('allows an update of a host that uses it, if the update does not contain it', async () => {
    const { service } = serviceOn()
    await service.requireFor('1.1', [])
    await service.activate('ceph')
    await service.requireFor('1.1', ['ceph'])
    await expect(service.requireFor('1.1', [])).rejects.toThrow('does not contain the Ceph extension for version 1.1')
    await service.receive('alpha', sent(file('1.1')))
    await service.requireFor('1.1', [])
  })

  it('serves all hosts of the cluster, whatever the first one that is asked has', async () => {
    const files: Record<string, Buffer> = { alpha: file('1.0', generateKeyPairSync('ed25519').privateKey) }
    const asked: string[] = []
    const peers: ExtensionPeers = {
      hostIds: () => ['alpha', 'bravo', 'charlie', 'delta'],
      async open(hostId, _name, version) {
        asked.push(`${hostId} ${version}`)
        if (hostId === 'bravo') throw new Error('it does not respond')
        const found = files[hostId]
        return found && sent(found)
      },
    }
    const { service } = serviceOn({}, peers, 'charlie')
    await expect(service.activate('ceph')).rejects.toThrow('no other host can provide it')
    files.delta = file('1.0')
    asked.length = 0
    await Promise.all([service.activate('ceph'), service.activate('ceph')])
    expect(asked).toEqual(['alpha 1.0', 'bravo 1.0', 'delta 1.0'])
    expect((await service.status('ceph')).state).toBe('active')
    files.delta = file('1.1')
    await service.requireFor('1.1', [])
    expect(await buffer(await service.open('charlie', 'ceph', '1.1'))).toEqual(file('1.1'))
    await expect(service.open('charlie', 'ceph', '1.2')).rejects.toMatchObject({ code: 'not_found' })
  })

  it('is copied from a host that did not respond at first', async () => {
    const open = vi
      .fn()
      .mockRejectedValueOnce(new Error('it does not respond'))
      .mockResolvedValue(sent(file('1.0')))
    const { service } = serviceOn({}, { hostIds: () => ['alpha'], open }, 'charlie')
    await service.activate('ceph')
    expect((await service.status('ceph')).state).toBe('active')
    expect(open).toHaveBeenCalledTimes(2)
  })

  it('is kept for the versions that a host may return to, and deleted later', async () => {
    const { service } = serviceOn()
    for (const version of ['1.0', '1.1', '1.2', '1.3']) await service.receive('alpha', sent(file(version)))
    expect(await readdir(join(directory, 'alpha'))).toHaveLength(3)
  })
})
