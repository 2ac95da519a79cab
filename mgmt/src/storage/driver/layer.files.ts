import { basename, join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import * as files from '../../system/files/files.ts'
import type { DiskFile, VolumeRef } from '../storage.driver.ts'
import type { LayerSelection, VolumeLayer } from '../volumes/layer.port.ts'
import { type LayerDriver, STATES, type StateDriver } from './layer.driver.ts'
import { baseOf, movedWith, OWNER } from './volume.files.ts'

/** The part that depends on the format of a disk. */
export type LayerTool = Pick<LayerDriver, 'merge' | 'rebase' | 'renameBase'> & {
  create(path: string, base: DiskFile, sizeBytes: number): Promise<void>
  sizeOf(file: DiskFile): Promise<number>
}

export interface LayerPlaces {
  root: string
  volumePath(volumeId: string): string
  currentFile(volume: VolumeRef): DiskFile
}

const qcow2 = (path: string): DiskFile => ({ path, format: 'qcow2' })
const ownerOf = (name: string) => OWNER.exec(name)?.[1]

/** The files of volumes in `<root>/volumes`: `<id>.1.qcow2`, `<id>.2.qcow2` …, and the link `<id>.qcow2`. */
export function createLayerFiles(
  { root, volumePath, currentFile }: LayerPlaces,
  tool: LayerTool,
): LayerDriver & StateDriver {
  const directory = join(root, 'volumes')
  const statePath: StateDriver['statePath'] = (snapshotId, what) => join(root, 'snapshots', `${snapshotId}.${what}`)

  /** Serialised: several callers may notice at once that a volume uses another file. */
  const inTurn = inTurns()
  const point = (made: string, target: string) => inTurn(() => files.pointTo(made, target))

  const pathsOf = async (from?: LayerSelection): Promise<readonly string[]> => {
    if (from !== undefined && 'paths' in from) return from.paths
    const wanted = from && new Set(from.volumeIds)
    const names = (await files.listNames(directory)).filter(name => wanted?.has(ownerOf(name) ?? '') ?? true)
    return names.map(name => join(directory, name))
  }

  const list: LayerDriver['list'] = async from => {
    const layers: VolumeLayer[] = []
    // The loop also visits the backing files that it adds.
    const paths = new Set(await pathsOf(from))
    for (const path of paths) {
      const volumeId = path === join(directory, basename(path)) ? ownerOf(basename(path)) : undefined
      const size = volumeId === undefined ? undefined : await files.measureUnlessLink(path)
      if (volumeId === undefined || size === undefined) continue
      const base = await baseOf(path).catch(error => {
        if (files.isMissing(error)) return null
        throw error
      })
      // Deleted in the meantime.
      if (base === null) continue
      layers.push({ ...qcow2(path), volumeId, base, allocatedBytes: size.allocatedBytes })
      if (from !== undefined && base !== undefined) paths.add(base.path)
    }
    return layers
  }

  const freeFile = async (volumeId: string) => {
    const names = await files.listNames(directory)
    const numbers = names.flatMap(name => {
      const [, id, number] = /^([0-9a-f-]{36})\.(\d+)\.qcow2$/.exec(name) ?? []
      return id === volumeId ? [Number(number)] : []
    })
    return qcow2(join(directory, `${volumeId}.${Math.max(0, ...numbers) + 1}.qcow2`))
  }

  const nextFile = async (volumeId: string) => {
    const made = volumePath(volumeId)
    if ((await files.linkTarget(made)) === undefined && (await files.measure(made)) !== undefined)
      throw new ApiError(
        'illegal_state',
        'This VM was not started by LimiQuantix. Shut it down and start it here first.',
      )
    return await freeFile(volumeId)
  }

  return {
    ...tool,
    fit: async () => {},
    list,
    nextFile,

    async ensurePermanentName(volume, { isNew = false } = {}) {
      const made = volumePath(volume.id)
      const current = currentFile(volume)
      const target = await files.linkTarget(made)
      if (target !== undefined) return current.path === made ? qcow2(target) : current
      if ((await files.measure(made)) === undefined) return current
      // A snapshot of another tool may have created a file with this name.
      const first = qcow2(made.replace(/\.qcow2$/, '.1.qcow2'))
      // Copying a pool with a tool that follows links turns one file into two.
      const isTaken = (await files.measure(first.path)) !== undefined && !(await files.isSame(made, first.path))
      const named = isTaken ? await freeFile(volume.id) : first
      await files.addName(made, named.path)
      // This reads all files of the pool.
      if (!isNew) for (const layer of await list()) if (layer.base?.path === made) await tool.renameBase(layer, named)
      const now = current.path === made ? named : current
      await point(made, now.path)
      return now
    },

    async behind(file) {
      const target = await files.linkTarget(file.path)
      return target === undefined ? file : { ...file, path: target }
    },

    async lead(volumeId, file) {
      const made = volumePath(volumeId)
      const target = await files.linkTarget(made)
      if (target === undefined && (await files.measure(made)) !== undefined) return
      if (target !== file.path) await point(made, file.path)
    },

    async add(base, file, sizeBytes) {
      if ((await files.measure(file.path)) !== undefined) return
      const fresh = `${file.path}.new`
      await files.remove(fresh)
      await tool.create(fresh, base, sizeBytes ?? (await tool.sizeOf(base)))
      await files.move(fresh, file.path)
    },

    async relocate(file) {
      const names = await files.listNames(directory)
      // Each of them once: a damaged chain may be circular.
      const left = new Set(names.map(name => join(directory, name)))
      for (let upper = file; upper.format === 'qcow2' && left.delete(upper.path);) {
        const base = await baseOf(upper.path)
        if (base === undefined) return
        const path = movedWith(directory, base.path, names) ?? base.path
        if (path !== base.path) await tool.renameBase(upper, { ...base, path })
        upper = { ...base, path }
      }
    },

    async remove({ path }) {
      if (OWNER.test(basename(path))) return await files.remove(path)
      throw new ApiError('invalid_request', `${path} is not a volume file.`)
    },

    removeUnfinished: volumeIds =>
      inTurn(async () => {
        for (const name of await files.listNames(directory))
          if (name.endsWith('.new') && volumeIds.has(ownerOf(name) ?? '')) await files.remove(join(directory, name))
      }),

    statePath,
    async stateBytes(snapshotId) {
      const sizes = await Promise.all(STATES.map(what => files.measure(statePath(snapshotId, what))))
      return sizes.reduce((sum, size) => sum + (size?.allocatedBytes ?? 0), 0)
    },
    hasState: async (snapshotId, what) => (await files.measure(statePath(snapshotId, what))) !== undefined,
    async listStates(what) {
      const names = await files.listNames(join(root, 'snapshots'))
      return names.filter(name => name.endsWith(`.${what}`)).map(name => basename(name, `.${what}`))
    },
    async removeState(snapshotId, parts = STATES) {
      for (const path of parts.map(what => statePath(snapshotId, what))) {
        // An interrupted atomic write leaves its temporary file.
        await files.remove(`${path}.new`)
        await files.remove(path)
      }
    },
  }
}
