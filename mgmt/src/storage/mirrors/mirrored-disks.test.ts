import { expect, it } from 'vitest'
import { simDisk } from '../../host/hardware/sim-disk.rules.ts'
import type { PoolMirrorDriver } from './mirror.driver.ts'
import { type MirrorName, mirrorIn, nameOf, saysOutdated } from './mirror.rules.ts'
import { mirroredDisks } from './mirrored-disks.ts'

const POOL = { type: 'lvm-thin', id: '0198c0de-0000-7000-8000-00000000ffff', encrypted: true } as const
const PATHS = ['/dev/sda', '/dev/sdb', '/dev/sdc']

it('names its pool in each superblock', () => {
  for (const number of [0, 1, 31]) expect(mirrorIn(nameOf(POOL, number))).toEqual({ pool: POOL, number })
  expect(mirrorIn({ arrayUuid: POOL.id, label: 'limiquantix:system' })).toBeUndefined()
})

/** md on three disks, each of which holds the number of its last write. It starts from whatever it is given. */
function model() {
  const content = new Map<string, { name: MirrorName; id: string; write: number }>()
  const plugged = new Set(PATHS)
  const state = { active: undefined as string[] | undefined, ids: 0, writes: 0 }
  const on = (path = '') => content.get(path) ?? expect.fail(`${path} is blank`)
  const join = (path: string, name: MirrorName, write: number) =>
    content.set(path, { name, id: String(state.ids++), write })
  const driver: PoolMirrorDriver = {
    disks: async () =>
      [...plugged].map(path => simDisk(path, { content: content.has(path) ? 'linux_raid_member' : null })),
    members: async () => [...plugged].flatMap(path => (content.has(path) ? { path, ...on(path).name } : [])),
    memberId: async path => on(path).id,
    read: async () =>
      state.active && {
        device: '/dev/md127',
        raidDisks: 2,
        action: 'idle',
        completed: null,
        bytesPerSecond: null,
        degraded: 2 - state.active.length,
        sizeBytes: 1,
        offsetBytes: 0,
        members: state.active.map(disk => ({ disk, state: 'active' })),
      },
    async create(name, paths) {
      for (const path of paths) join(path, name, 0)
      state.active = [...paths]
    },
    assemble: async (_, paths) => void Object.assign(state, { active: [...paths] }),
    async add(_, path) {
      join(path, on(state.active?.[0]).name, on(state.active?.[0]).write)
      state.active?.push(path)
    },
    stop: async () => void Object.assign(state, { active: undefined }),
    erase: async paths => void paths.map(path => content.delete(path)),
    removeFailed: async () => {},
    scrub: async () => {},
  }
  let note: string | undefined
  const notes = {
    read: async () => note,
    async write(_: string, text: string) {
      note = text
    },
    remove: async () => {},
  }
  const open = () => mirroredDisks({ driver, notes, graceMs: 0 }, POOL, POOL.id, async () => {})
  return { state, plugged, on, open }
}

it('never runs on a disk that lacks a write, whichever disks come and go', async () => {
  let refusals = 0
  for (let seed = 1; seed <= 200; seed++) {
    let random = seed
    const below = (count: number) => {
      random = (random * 48_271) % 2_147_483_647
      return random % count
    }
    const { state, plugged, on, open } = model()
    let mirrors = open()
    await mirrors.add(['sda', 'sdb'])
    for (let step = 0; step < 30; step++) {
      const path = PATHS[below(3)] ?? ''
      const event = below(5)
      if (event === 0) plugged.delete(path)
      else if (event <= 2) plugged.add(path)
      else if (event === 3) await mirrors.replace(path.slice(5)).catch(() => {})
      else [state.active, mirrors] = [undefined, open()]
      state.active = state.active?.filter(each => plugged.has(each))
      const problem = await mirrors.connect().then(
        () => null,
        (error: Error) => error.message,
      )
      if (saysOutdated(problem)) refusals += 1
      if (problem !== null) continue
      for (const each of state.active ?? []) expect(on(each).write++, `seed ${seed}, step ${step}`).toBe(state.writes)
      state.writes += 1
    }
  }
  expect(refusals).toBeGreaterThan(50)
})
