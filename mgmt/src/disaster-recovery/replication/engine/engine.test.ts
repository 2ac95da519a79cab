import { randomBytes } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm, symlink, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { BlockMap } from '../../../core/lib/block-map.ts'
import { type Tap, testLink } from '../../../testing/replication/link.ts'
import type { DiskAccess } from './disks.ts'
import { diskInMemory } from './engine.driver.sim.ts'
import type { ReceiveRequest, SendRequest } from './engine.driver.ts'
import { createEngine } from './engine.ts'
import { dataFrame, FRAME, type Frame, frameEncoder, frameOf, jsonFrame } from './frames.ts'

const [BLOCK, MIB] = [64 * 1024, 1024 ** 2]
/** More than one window, and no multiple of a chunk. */
const SIZE = 100 * MIB + 512
const { signal } = new AbortController()
const diskOf = (name: string) => ({ name, volumeId: name, sizeBytes: SIZE })
const sourceOf = (name: string) => ({ name, exportName: name, socket: '', sizeBytes: SIZE, bitmap: 'changes' })
const requestFor = (checkpoint: string) => ({ replicaId: 'r', checkpoint, capturedAt: '', disks: [diskOf('a')] })

type Options = Partial<SendRequest & ReceiveRequest & { tap: Tap; verify(): Promise<void> }>

async function setUp() {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-engine-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const [guest, volume, second] = [randomBytes(4 * MIB), Buffer.alloc(4 * MIB), Buffer.alloc(4 * MIB)]
  const disk = diskInMemory(volume, SIZE)
  const access: DiskAccess = {
    openSource: async (_source, context) => diskInMemory(guest, SIZE, context),
    openVolume: async id => ({ disk: id === 'a' ? disk : diskInMemory(second, SIZE), release: async () => {} }),
    poolsOf: async () => [],
  }
  const site = {
    guest,
    volume,
    second,
    disk,
    access,
    engine: createEngine(directory, access),
    path: (name = '') => join(directory, 'r', name),
    restart() {
      site.engine = createEngine(directory, access)
    },
    checkpoint: async () => (await site.engine.state('r')).commit?.checkpoint ?? null,
    /** The guest changes its first block before. */
    async cycle(checkpoint: string, { tap, verify = async () => {}, ...options }: Options = {}) {
      randomBytes(BLOCK).copy(guest)
      const request = { ...requestFor(checkpoint), base: await site.checkpoint(), sources: [sourceOf('a')], ...options }
      const link = testLink(tap)
      const sent = site.engine.send(link.source, request, { signal, verify })
      await Promise.allSettled([sent, site.engine.receive(link.target, request, signal)])
      return await sent
    },
    async expectApplied(content: Buffer = guest) {
      await site.engine.apply('r', signal)
      expect(volume.equals(content)).toBe(true)
    },
  }
  return site
}

async function withReplica() {
  const site = await setUp()
  await site.cycle('1', { note: 'first' })
  await site.expectApplied()
  return Object.assign(site, { first: Buffer.from(site.guest) })
}

describe('a transfer', () => {
  it('resumes a first copy, which is no replica until it is complete', async () => {
    const site = await setUp()
    let chunks = 0
    const tap: Tap = (bytes, _from, cut) => bytes.length > MIB && ++chunks === 4 && cut()
    await expect(site.cycle('1', { tap })).rejects.toThrow('The connection to the target was lost.')
    expect(await site.engine.apply('r', signal)).toMatchObject({ commit: null })
    // The missing chunk, and the one that the guest has changed since.
    expect(await site.cycle('2')).toMatchObject({ changedBytes: 2 * MIB, compared: ['a'] })
    await site.expectApplied()
  })

  it('queues logs with their notes, also during a test and across a restart', async () => {
    const site = await withReplica()
    expect(await site.cycle('2', { note: 'second' })).toMatchObject({ changedBytes: BLOCK, compared: [] })
    await site.cycle('3', { isFrozen: true })
    await expect(site.cycle('4', { isFrozen: true, base: null })).rejects.toMatchObject({ code: 'in_use' })
    await site.cycle('5')
    site.restart()
    expect(await site.engine.state('r')).toMatchObject({ queuedLogs: 3, commit: { checkpoint: '5' } })
    expect(site.volume.equals(site.first)).toBe(true)
    await site.expectApplied()
    expect(await site.engine.note('r')).toBe('second')
    expect(await readdir(site.path())).toEqual(['applied', 'begun'])
  })

  it('compares with what the queued logs have written, and sends only what differs', async () => {
    const site = await withReplica()
    site.guest.fill(7, 2 * MIB, 3 * MIB)
    const changes = new BlockMap(SIZE).add([{ offset: 0, length: 3 * MIB }]).encode()
    expect(await site.cycle('2', { sources: [{ ...sourceOf('a'), changes }] })).toMatchObject({ changedBytes: 3 * MIB })
    site.first.copy(site.guest)
    site.guest.fill(0, 3 * MIB)
    expect(await site.cycle('3', { base: null })).toMatchObject({ changedBytes: 3 * MIB, sentBytes: 2 * MIB })
    await site.expectApplied()
  })

  it('copies a new disk directly, beside the log of the others', async () => {
    const site = await withReplica()
    const both = { sources: ['b', 'a'].map(sourceOf), disks: ['a', 'b'].map(diskOf) }
    expect(await site.cycle('2', both)).toMatchObject({ compared: ['b'] })
    expect([site.volume.equals(site.first), site.second.equals(site.guest)]).toEqual([true, true])
    await site.expectApplied()
  })

  it('moves to a new volume while the former one cannot be written', async () => {
    const site = await withReplica()
    await site.cycle('2')
    vi.spyOn(site.disk, 'write').mockRejectedValue(new Error('I/O error'))
    await expect(site.engine.apply('r', signal)).rejects.toThrow('I/O error')
    await site.cycle('3', { disks: [{ ...diskOf('a'), volumeId: 'b' }] })
    expect(await site.engine.apply('r', signal)).toMatchObject({ commit: { checkpoint: '3' } })
    expect(site.second.equals(site.guest)).toBe(true)
  })

  it('may use the reserve of the pool only for a failover', async () => {
    const site = await withReplica()
    const openVolume = vi.spyOn(site.access, 'openVolume')
    for (const isSealed of [false, true]) {
      await site.cycle(String(isSealed))
      await site.engine.setSealed('r', isSealed)
      await site.expectApplied()
      expect(openVolume).toHaveBeenLastCalledWith('a', expect.anything(), isSealed)
    }
  })

  it('writes no zeros where the volume has them', async () => {
    const site = await withReplica()
    const writeZeroes = vi.spyOn(site.disk, 'writeZeroes')
    site.guest.fill(0, 3 * MIB)
    const changes = new BlockMap(SIZE).add([{ offset: 3 * MIB, length: 5 * MIB }]).encode()
    await site.cycle('2', { sources: [{ ...sourceOf('a'), changes }] })
    await site.expectApplied()
    expect(writeZeroes).toHaveBeenCalledExactlyOnceWith(3 * MIB, MIB)
  })

  it('keeps to the bandwidth limit', async () => {
    const site = await withReplica()
    const started = performance.now()
    await site.cycle('2', { bytesPerSecond: 2 * BLOCK })
    expect(performance.now() - started).toBeGreaterThan(390)
  })

  it('gives up a silent target, so that the capture ends', async () => {
    const { engine } = await setUp()
    vi.useFakeTimers({ toFake: ['setTimeout'] })
    const sent = engine.send(
      testLink().source,
      { checkpoint: '1', base: null, sources: [] },
      { signal, verify: async () => {} },
    )
    vi.runAllTimers().useRealTimers()
    await expect(sent).rejects.toThrow('The target has not responded for 120 seconds.')
  })
})

describe('the target commits nothing', () => {
  const flip: Tap = bytes => bytes.length > BLOCK && bytes.writeUInt8(bytes.readUInt8(99) ^ 1, 99)
  it.each<[string, Options, string]>([
    ['for another checkpoint', { base: '0' }, 'The target reports: The changes are based on another checkpoint'],
    ['for other disks', { sources: [sourceOf('b')] }, 'not the announced ones'],
    ['when a disk is left out', { sources: [] }, 'not the announced ones'],
    ['after a flipped bit', { tap: flip }, 'a checksum is wrong'],
    ['above its limit', { maxQueuedBytes: BLOCK }, 'exceed the space'],
    ['when the capture has not lasted', { verify: () => Promise.reject(new Error('ended early')) }, 'ended early'],
  ])('%s', async (_name, options, message) => {
    const site = await withReplica()
    await expect(site.cycle('2', options)).rejects.toThrow(message)
    expect(await readdir(site.path())).toEqual(['applied', 'begun'])
    await site.expectApplied(site.first)
    await site.cycle('3')
    await site.expectApplied()
  })

  it('when its storage is full', async () => {
    const site = await withReplica()
    await symlink('/dev/full', site.path('incoming'))
    await expect(site.cycle('2')).rejects.toMatchObject({ code: 'no_space' })
    expect(await site.checkpoint()).toBe('1')
  })

  it('once a failover has begun, even in the middle of a transfer', async () => {
    const site = await withReplica()
    await expect(site.cycle('2', { verify: () => site.engine.setSealed('r', true) })).rejects.toThrow('was lost')
    site.restart()
    await expect(site.cycle('3')).rejects.toThrow('has failed over')
    await site.expectApplied(site.first)
    await site.engine.setSealed('r', false)
    await site.cycle('4')
  })

  const block = dataFrame(0, 0, Buffer.alloc(BLOCK, 1))
  it.each<[string, Frame[]]>([
    ['outside the disks', [{ ...block, offset: SIZE - 512 }]],
    ['outside the disks', [{ ...block, disk: 1 }]],
    ['out of order', [block, block]],
    ['not aligned', [{ ...block, offset: 1 }]],
    ['cannot be decompressed', [{ ...block, length: 512 }]],
    ['too short', [{ ...block, length: MIB }]],
    ['block is too long', [dataFrame(0, 0, Buffer.alloc(2 * MIB))]],
    ['message is too long', [{ ...block, payload: Buffer.alloc(2 * MIB) }]],
    ['wrong hashes', [frameOf(FRAME.wantHashes, { length: SIZE })]],
    ['comparison is incomplete', [block]],
  ])('from a source that breaks the protocol: %s', async (message, frames) => {
    const site = await withReplica()
    const link = testLink((bytes, _from, cut) => bytes[1] === FRAME.refusal && cut())
    const offer = jsonFrame(FRAME.offer, { checkpoint: '2', base: '1', disks: [{ ...diskOf('a'), isTracked: false }] })
    link.source.write(Buffer.concat([offer, ...frames, frameOf(FRAME.end)].map(frameEncoder())))
    await expect(site.engine.receive(link.target, requestFor('2'), signal)).rejects.toThrow(message)
    await site.expectApplied(site.first)
  })
})

describe.each<[string, (path: string) => Promise<void>]>([
  ['changed', async path => await writeFile(path, (await readFile(path)).fill(0, 1000, 1100))],
  ['truncated', path => truncate(path, 1000)],
  ['missing', path => rm(path)],
])('a log that is %s', (_name, damage) => {
  it('takes the replica back to the commit before', async () => {
    const site = await withReplica()
    await site.cycle('2')
    const second = Buffer.from(site.guest)
    for (const checkpoint of ['3', '4']) await site.cycle(checkpoint)
    await damage(site.path('3.log'))
    await expect(site.engine.apply('r', signal)).rejects.toMatchObject({ code: 'verification_failed' })
    expect(await site.checkpoint()).toBe('2')
    await site.expectApplied(second)
  })

  it('leaves nothing to start when it was half applied, until the next comparison', async () => {
    const site = await withReplica()
    await site.cycle('2')
    vi.spyOn(site.disk, 'flush').mockRejectedValueOnce(new Error('I/O error'))
    await expect(site.engine.apply('r', signal)).rejects.toThrow('I/O error')
    await damage(site.path('2.log'))
    site.restart()
    await site.engine.apply('r', signal).catch(() => {})
    expect(await site.checkpoint()).toBeNull()
    expect(await site.cycle('3')).toMatchObject({ changedBytes: MIB })
    await site.expectApplied()
  })
})
