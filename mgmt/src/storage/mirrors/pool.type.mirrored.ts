import { ApiError } from '../../core/api/errors.ts'
import { type PoolOnDisks, requireBlank, requireUnused } from '../disks/disk.rules.ts'
import type { OnDevices } from '../encryption/pool.type.encrypted.ts'
import { diskIdsIn, formerPoolOf } from '../encryption/source.rules.ts'
import type { DiskSource } from '../types/disk/source.schema.ts'
import type { LvmThinSource } from '../types/lvm-thin/source.schema.ts'
import type { PoolRef, PoolType } from '../types/pool.types.ts'
import { mirrorIn, pairsOf } from './mirror.rules.ts'
import { type MirroredDisks, type Mirroring, mirroredDisks } from './mirrored-disks.ts'

type OnDisks = DiskSource | LvmThinSource

/** The same type of pool, on RAID 1 where its source says `mirrored`. Encryption lies above that. */
export function withMirror<Source extends OnDisks>(
  type: PoolType<Source> & OnDevices<Source>,
  mirroring: Mirroring,
): PoolType<Source> {
  const { driver } = mirroring
  const known = new Map<string, MirroredDisks>()
  const mirrorsOf = (pool: PoolRef, source: Source) => {
    const first = { type: source.type, id: formerPoolOf(source) ?? pool.id, encrypted: source.encrypted ?? false }
    const mirrors = known.get(pool.id) ?? mirroredDisks(mirroring, first, pool.id, () => type.detach(pool, source))
    known.set(pool.id, mirrors)
    return mirrors
  }

  const checkFormer = async (id: string, source: Source, others: readonly PoolOnDisks[]) => {
    const [disks, members] = [await driver.disks(), await driver.members()]
    for (const { path } of diskIdsIn(source).map(each => requireUnused(disks, each, others))) {
      const { pool } = members.flatMap(member => (member.path === path ? (mirrorIn(member) ?? []) : []))[0] ?? {}
      if (pool?.id !== id || pool.type !== source.type || pool.encrypted !== (source.encrypted ?? false))
        throw new ApiError('not_found', `This mirrored pool is not on ${path}.`)
    }
  }

  const { addDisks } = type
  return {
    ...type,

    mirrors(pool, source) {
      if (!source.mirrored) return undefined
      const { checkReplacement, replace, useOutdated } = mirrorsOf(pool, source)
      return {
        checkReplacement,
        useOutdated,
        async replace(id) {
          const disks = await replace(id)
          return { ...source, ...(source.type === 'disk' ? { disk: disks[0], mirrorDisk: disks[1] } : { disks }) }
        },
      }
    },

    async check(source, use) {
      if (!source.mirrored) return await type.check(source, use)
      const former = formerPoolOf(source)
      if (former !== undefined) return await checkFormer(former, source, use.others)
      const disks = await driver.disks()
      pairsOf(diskIdsIn(source).map(id => requireBlank(disks, id, use.others)))
      await type.check(source, use)
    },

    async create(pool, source, task) {
      if (!source.mirrored) return await type.create(pool, source, task)
      const [mirrors, isNew] = [mirrorsOf(pool, source), formerPoolOf(source) === undefined]
      task.log(isNew ? 'Mirroring the disks' : 'Starting the mirrors')
      const devices = await (isNew ? mirrors.add(diskIdsIn(source)) : mirrors.connect())
      await type.create(pool, source, { ...task, devices })
    },

    ...(addDisks && {
      async addDisks(pool, source, ids, task) {
        if (!source.mirrored) return await addDisks(pool, source, ids, task)
        task.log('Mirroring the disks')
        const mirrors = mirrorsOf(pool, source)
        const grown = await addDisks(pool, source, ids, { ...task, devices: await mirrors.add(ids) })
        await mirrors.confirm()
        return grown
      },
    }),

    async attach(pool, source, use) {
      if (source.mirrored) await mirrorsOf(pool, source).connect()
      await type.attach(pool, source, use)
    },

    async space(pool, source) {
      const mirrors = source.mirrored && (await mirrorsOf(pool, source).status())
      return { ...(await type.space(pool, source)), ...(mirrors && { mirrors }) }
    },

    async grow(pool, source) {
      if (source.mirrored) await mirrorsOf(pool, source).scrubIfDue()
      await type.grow?.(pool, source)
    },

    async destroy(pool, source, task) {
      if (!source.mirrored) return await type.destroy(pool, source, task)
      // Even when its creation fails: the disks hold the only copy of the data.
      if (formerPoolOf(source) !== undefined)
        return task.log('The data on the disks was kept. You can erase them on the host page.')
      await type.destroy(pool, source, task)
      if (await type.hasRemains?.(pool, source)) return
      task.log('Erasing the mirrors')
      await mirrorsOf(pool, source).erase()
    },

    async forget(pool, source) {
      await type.forget?.(pool, source)
      if (source.mirrored) await mirrorsOf(pool, source).forget()
      known.delete(pool.id)
    },
  }
}
