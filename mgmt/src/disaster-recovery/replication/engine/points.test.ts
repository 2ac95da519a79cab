import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { BLOCK, DISK_BYTES, replicasInMemory } from '../../../testing/replication/in-memory.ts'

const { signal } = new AbortController()
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)
const isSame = (found: Buffer[], wanted: Buffer[]) => Buffer.concat(found).equals(Buffer.concat(wanted))

type Host = Awaited<ReturnType<typeof replicasInMemory>>
type State = Awaited<ReturnType<Host['cycle']>>

async function expectPoints(host: Host, states: State[]) {
  expect((await host.engine.points('a')).items.map(({ timeMs }) => timeMs)).toEqual(states.map(({ timeMs }) => timeMs))
  for (const [at, { timeMs, disks }] of states.entries())
    expect(isSame(await host.restored('a', timeMs + 1), disks), `point ${at}`).toBe(true)
}

async function goBack(host: Host, { timeMs }: State) {
  await host.engine.rewind('a', (await host.engine.pointAt('a', timeMs))?.commit ?? expect.fail(), signal)
}

/** Five points whose changes overlap. The last two are queued. */
async function withPoints(options: Parameters<Host['cycle']>[1] = {}) {
  const host = await replicasInMemory()
  const states: State[] = []
  for (const number of range(0, 5)) {
    host.write('a', [0, number + 1, number + 2], 10 + number)
    host.write('a', [number], 0)
    states.push(await host.cycle(['a'], { ...options, ...(number % 2 === 0 && { note: `note ${number}` }) }))
    if (number === 2) await host.engine.apply('a', signal)
  }
  const undoLog = async (sequence: number) => {
    const directory = join(host.directory, 'a', 'undo')
    return join(directory, (await readdir(directory)).find(name => name.startsWith(`${sequence}_`)) ?? expect.fail())
  }
  return { host, states, undoLog, state: (at: number) => states[at] ?? expect.fail() }
}

describe('recovery points', () => {
  it('are the states of all cycles with their notes, queued or applied, also after a restart', async () => {
    const { host, states, state } = await withPoints()
    for (const step of [() => {}, host.restart, () => host.engine.apply('a', signal), host.restart]) {
      await step()
      await expectPoints(host, states)
      const notes = await Array.fromAsync(states, async ({ timeMs }) => (await host.engine.pointAt('a', timeMs))?.note)
      expect(notes).toEqual(['note 0', 'note 0', 'note 2', 'note 2', 'note 4'])
      const { items } = await host.engine.points('a')
      expect(items.slice(1).map(({ changedBytes }) => changedBytes / BLOCK)).toEqual([4, 4, 4, 4])
    }
    expect(await host.engine.pointAt('a', state(0).timeMs - 1)).toBeUndefined()
  })

  it.each(range(0, 4))('survive an apply that fails after %i writes', async writes => {
    const { host, states, state } = await withPoints()
    host.writesLeft = writes
    await expect(host.engine.apply('a', signal)).rejects.toThrow('I/O error')
    host.restart()
    await expectPoints(host, states)
    await host.engine.apply('a', signal)
    await expectPoints(host, states)
    expect(isSame([host.volume('a')], state(4).disks)).toBe(true)
  })

  it.each(range(0, 4))('take a half-applied replica back to point %i, also when that is interrupted', async at => {
    const { host, states, state } = await withPoints()
    host.writesLeft = 3
    await host.engine.apply('a', signal).catch(() => {})
    await goBack(host, state(at))
    host.writesLeft = 1
    await host.engine.apply('a', signal).catch(() => {})
    host.restart()
    await expectPoints(host, states.slice(0, at + 1))
    await host.engine.apply('a', signal)
    expect(isSame([host.volume('a')], state(at).disks)).toBe(true)
    host.write('a', range(0, 8), 99)
    await expectPoints(host, [...states.slice(0, at + 1), await host.cycle(['a'])])
  })

  it('expire by when they were overwritten, not by the time that the source gives them', async () => {
    const { host, states } = await withPoints()
    await host.engine.expire('a', Date.now() - 60_000)
    await expectPoints(host, states)
    host.writesLeft = 1
    await host.engine.apply('a', signal).catch(() => {})
    await host.engine.expire('a', Number.MAX_SAFE_INTEGER)
    host.restart()
    await expectPoints(host, states.slice(2))
  })

  it('are not crowded out: a cycle above their limit is refused, unless it overwrites little', async () => {
    const host = await replicasInMemory()
    const options = { maxPointBytes: 4 * BLOCK }
    for (const block of range(0, 8)) host.write('a', [block], randomBytes(BLOCK))
    const states = [await host.cycle(['a'], options)]
    host.write('a', range(8, 32), 1)
    states.push(await host.cycle(['a'], options))
    host.write('a', range(0, 8), 0)
    await expect(host.cycle(['a'], options)).rejects.toThrow('have reached their limit')
    await expectPoints(host, states)
    await expectPoints(host, [...states, await host.cycle(['a'])])
  })

  it('keep a removed disk, with the changes that were still queued for it', async () => {
    const host = await replicasInMemory()
    const states: State[] = []
    for (const [at, names] of [['a', 'b'], ['a', 'b'], ['a']].entries()) {
      for (const name of names) host.write(name, [0], at + 1)
      states.push(await host.cycle(names))
    }
    await host.engine.apply('a', signal)
    host.restart()
    expect((await host.engine.state('a')).volumeIds).toEqual(['a', 'b'])
    await expectPoints(host, states)
    await host.engine.expire('a', Number.MAX_SAFE_INTEGER)
    expect((await host.engine.state('a')).volumeIds).toEqual(['a'])
  })

  it('are given up for a lost volume that has been replaced, but not while all volumes are offline', async () => {
    const { host, states } = await withPoints()
    const moved = await host.cycle(['a'], { disks: [{ name: 'a', volumeId: 'new', sizeBytes: DISK_BYTES }] })
    host.offline = ['a', 'new']
    await expect(host.engine.apply('a', signal)).rejects.toThrow('offline')
    await expectPoints(host, [...states, moved])
    host.offline = ['a']
    await host.engine.apply('a', signal)
    await expectPoints(host, [moved])
  })

  it('begin after the logs of an earlier version, of which one is half applied', async () => {
    const { host, state } = await withPoints({ maxPointBytes: undefined })
    host.writesLeft = 1
    await host.engine.apply('a', signal).catch(() => {})
    host.restart()
    host.write('a', [5, 6], 99)
    const states = [state(4), await host.cycle(['a'])]
    await expectPoints(host, states)
    await host.engine.apply('a', signal)
    await expectPoints(host, states)
  })

  it('return to the commit before a damaged log that is half applied', async () => {
    const { host, states, state } = await withPoints()
    host.writesLeft = 1
    await host.engine.apply('a', signal).catch(() => {})
    await rm(join(host.directory, 'a', '4.log'))
    host.restart()
    await host.engine.apply('a', signal)
    expect(isSame([host.volume('a')], state(2).disks)).toBe(true)
    await expectPoints(host, states.slice(0, 3))
  })

  it('end at a missing undo log, and a damaged one discards nothing', async () => {
    const { host, states, state, undoLog } = await withPoints()
    await host.engine.apply('a', signal)
    await truncate(await undoLog(2), 400)
    await expect(goBack(host, state(0))).rejects.toMatchObject({ code: 'verification_failed' })
    await rm(await undoLog(3))
    host.restart()
    await expectPoints(host, states.slice(2))
  })

  it.each([
    ['readable without a key', undefined, true],
    ['encrypted with a key in a volume', 'key', false],
  ])('are %s', async (_name, keyVolumeId, isReadable) => {
    const host = await replicasInMemory()
    const states: State[] = []
    const secrets = range(0, 3).map(() => randomBytes(BLOCK))
    for (const [at, secret] of secrets.entries()) {
      host.write('a', [0], secret)
      states.push(await host.cycle(['a'], { keyVolumeId }))
      if (at === 1) await host.engine.apply('a', signal)
    }
    const files = (await readdir(host.directory, { recursive: true, withFileTypes: true })).filter(each =>
      each.isFile(),
    )
    const stored = Buffer.concat(await Array.fromAsync(files, each => readFile(join(each.parentPath, each.name))))
    expect(secrets.map(secret => stored.includes(secret.subarray(0, 64)))).toEqual([isReadable, false, isReadable])
    host.restart()
    await expectPoints(host, states)
  })
})

describe('a pool that is nearly full', () => {
  async function withTwoReplicas() {
    const host = await replicasInMemory()
    for (const name of ['a', 'b']) host.write(name, range(0, 8), 1)
    const [first] = [await host.cycle(['a']), await host.cycle(['b'])]
    host.capacityBytes = (16 + 10) * BLOCK
    return { host, first }
  }

  it('refuses a cycle that is small only while it is compressed, and takes that of another replica', async () => {
    const { host, first } = await withTwoReplicas()
    host.write('a', range(0, 32), 2)
    await expect(host.cycle(['a'])).rejects.toThrow('The pool of the replica is too full')
    await expectPoints(host, [first])
    host.write('b', [9], 2)
    await host.cycle(['b'])
  })

  it('counts what the queued logs of all replicas need, also after a restart', async () => {
    const { host } = await withTwoReplicas()
    for (const name of ['a', 'b']) host.write(name, range(8, 14), 2)
    await host.cycle(['a'])
    host.restart()
    await expect(host.cycle(['b'])).rejects.toMatchObject({ code: 'no_space' })
    await host.engine.apply('a', signal)
  })

  it('takes changes that only overwrite, except during a test', async () => {
    const { host } = await withTwoReplicas()
    host.capacityBytes = 16 * BLOCK
    host.write('a', range(0, 8), 2)
    await expect(host.cycle(['a'], { isFrozen: true })).rejects.toMatchObject({ code: 'no_space' })
    const { disks } = await host.cycle(['a'])
    host.restart()
    await host.engine.apply('a', signal)
    expect(isSame([host.volume('a')], disks)).toBe(true)
  })

  it.each([undefined, 2 ** 30])('is checked again before the first write (points: %s)', async maxPointBytes => {
    const { host, first } = await withTwoReplicas()
    host.write('a', range(0, 16), 2)
    const second = await host.cycle(['a'], { maxPointBytes })
    host.capacityBytes = 20 * BLOCK
    await host.engine.setSealed('a', true)
    await expect(host.engine.apply('a', signal)).rejects.toMatchObject({ code: 'no_space' })
    expect(isSame([host.volume('a')], first.disks)).toBe(true)
    await expectPoints(host, [first, second])
  })
})
