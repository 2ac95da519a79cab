import { randomUUID } from 'node:crypto'
import { dirname } from 'node:path'
import { makeDirectory, readTextNow, replaceFile } from '../../system/files/files.ts'
import { diskWithId } from '../disks/disk.rules.ts'
import type { SimulatedDisks } from '../types/disk/pool.type.sim.ts'
import type { PoolMirrorDriver } from './mirror.driver.ts'
import type { MirrorName } from './mirror.rules.ts'

type Superblock = MirrorName & { path: string; id: string; sizeBytes: number }

/**
 * Superblocks of simulated disks, kept in `file`. The disk with the serial number FAILING fails as soon as it is used.
 * An array has the path of its first disk, so that simulated encryption finds it.
 */
export function createSimPoolMirrors(disks: SimulatedDisks, file: string): PoolMirrorDriver {
  let superblocks: Superblock[] = JSON.parse(readTextNow(file) ?? '[]')
  const running = new Map<string, { device: string; paths: string[] }>()
  const nameOf = (path: string) => path.slice(path.lastIndexOf('/') + 1)
  const diskAt = (path: string) => diskWithId(disks.now(), nameOf(path))
  const fails = (path: string) => diskAt(path)?.serial === 'FAILING'
  const mark = ({ path, label, arrayUuid }: Superblock) =>
    disks.fill(nameOf(path), 'linux_raid_member', `${label} ${arrayUuid}`)
  for (const each of superblocks) if (diskAt(each.path)?.content === null) mark(each)

  const save = async (next: Superblock[]) => {
    superblocks = next
    await makeDirectory(dirname(file), 0o755)
    await replaceFile(file, JSON.stringify(next))
  }
  const join = async (like: Omit<Superblock, 'path' | 'id'>, paths: readonly string[]) => {
    const added = paths.map(path => ({ ...like, path, id: randomUUID() }))
    for (const each of added) mark(each)
    await save([...superblocks, ...added])
  }
  const on = (path: string | undefined) => superblocks.find(each => each.path === path)
  const at = (device: string) => [...running].find(([, array]) => array.device === device)
  const assemble = async (arrayUuid: string, paths: readonly string[]) =>
    void running.set(arrayUuid, { device: paths[0] ?? '', paths: [...paths] })

  return {
    disks: async () => disks.now(),
    members: async () => superblocks.filter(({ path }) => diskAt(path)?.content),
    memberId: async path => on(path)?.id ?? '',
    async read(arrayUuid) {
      const array = running.get(arrayUuid)
      if (array === undefined) return undefined
      const connected = array.paths.filter(diskAt)
      return {
        device: array.device,
        raidDisks: 2,
        degraded: 2 - connected.filter(path => !fails(path)).length,
        action: 'idle',
        completed: null,
        bytesPerSecond: null,
        sizeBytes: on(array.paths[0])?.sizeBytes ?? 0,
        offsetBytes: 0,
        members: connected.map(disk => ({ disk, state: fails(disk) ? 'failed' : 'active' })),
      }
    },
    async create(name, paths, sizeBytes) {
      await join({ ...name, sizeBytes }, paths)
      await assemble(name.arrayUuid, paths)
    },
    assemble,
    async removeFailed(device) {
      const [, array] = at(device) ?? []
      if (array) array.paths = array.paths.filter(path => diskAt(path) && !fails(path))
    },
    async add(device, path) {
      const [, array] = at(device) ?? []
      const like = on(array?.paths[0])
      if (like) await join(like, [path])
      array?.paths.push(path)
    },
    scrub: async () => {},
    stop: async device => void running.delete(at(device)?.[0] ?? ''),
    async erase(paths) {
      for (const path of paths) disks.fill(nameOf(path), null)
      await save(superblocks.filter(({ path }) => !paths.includes(path)))
    },
  }
}
