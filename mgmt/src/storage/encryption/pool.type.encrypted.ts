import { ApiError } from '../../core/api/errors.ts'
import { type PoolOnDisks, requireUnused } from '../disks/disk.rules.ts'
import type { DiskSource } from '../types/disk/source.schema.ts'
import type { LvmThinSource } from '../types/lvm-thin/source.schema.ts'
import type { PoolRef, PoolType } from '../types/pool.types.ts'
import type { SharedDiskSource } from '../types/shared-disk/source.schema.ts'
import { type Encryption, encryptedDisks, type PoolKeys } from './encrypted-disks.ts'
import { hostNotEncrypted, labelOf, missingPassphrase } from './encryption.rules.ts'
import { diskIdsIn, formerPoolOf } from './source.rules.ts'

type OnDisks = DiskSource | LvmThinSource | SharedDiskSource

/** Hooks that a pool type runs before its devices are locked. */
export interface OnDevices<Source> {
  /** Whether `destroy` left foreign data on the devices. */
  hasRemains?(pool: PoolRef, source: Source): Promise<boolean>
  /** Makes the host stop using them. */
  release?(devices: readonly string[]): Promise<void>
  /** Runs `work` while no other host changes the disks: cryptsetup's own lock is local. */
  exclusively?(pool: PoolRef, source: Source, work: () => Promise<void>): Promise<void>
}

function passphraseIn({ secret }: { secret?: string | undefined }): string {
  if (secret === undefined) throw missingPassphrase()
  return secret
}

/** The same type of pool, with LUKS2 between the pool and its disks where its source says `encrypted`. */
export function withEncryption<Source extends OnDisks>(
  type: PoolType<Source> & OnDevices<Source>,
  encryption: Encryption,
): PoolType<Source> & OnDevices<Source> {
  const { driver } = encryption
  const isShared = type.shared
  const known = new Map<string, ReturnType<typeof encryptedDisks>>()
  const disksOf = (pool: PoolRef, source: Source) => {
    const label = labelOf({ type: source.type, id: formerPoolOf(source) ?? pool.id })
    const disks =
      known.get(pool.id) ??
      encryptedDisks(encryption, { id: pool.id, label, isShared }, () => type.detach(pool, source))
    known.set(pool.id, disks)
    return disks
  }

  const checkFormer = async (id: string, source: Source, passphrase: string, others: readonly PoolOnDisks[]) => {
    const label = labelOf({ type: source.type, id })
    const disks = await driver.disks()
    const named = diskIdsIn(source).map(each => requireUnused(disks, each, others).path)
    const own = (await driver.list()).filter(disk => disk.label === label).map(({ path }) => path)
    const other = named.find(path => !own.includes(path))
    if (other !== undefined) throw new ApiError('not_found', `This encrypted pool is not on ${other}.`)
    const omitted = own.find(path => !named.includes(path))
    if (omitted !== undefined)
      throw new ApiError('invalid_request', `${omitted} also belongs to this pool. Include it.`)
    await encryptedDisks(encryption, { id, label }, async () => {}).verify(passphrase)
  }

  const { addDisks } = type
  return {
    ...type,
    keys(pool, source): PoolKeys | undefined {
      if (!source.encrypted) return undefined
      const disks = disksOf(pool, source)
      const change = async (work: () => Promise<void>) => {
        await (type.exclusively?.(pool, source, work) ?? work())
        // That renews the copy of the header.
        if (isShared) await disks.connect()
      }
      return {
        ...disks,
        changePassphrase: (...args) => change(() => disks.changePassphrase(...args)),
        unlockAutomatically: (...args) => change(() => disks.unlockAutomatically(...args)),
      }
    },

    async check(source, use) {
      const former = source.encrypted && formerPoolOf(source)
      if (use.unlockAutomatically && !isShared && !(await driver.isPartitionEncrypted('state')))
        throw hostNotEncrypted()
      await (former ? checkFormer(former, source, passphraseIn(use), use.others) : type.check(source, use))
    },

    async create(pool, source, task) {
      if (!source.encrypted) return await type.create(pool, source, task)
      const [disks, passphrase] = [disksOf(pool, source), passphraseIn(task)]
      task.log(formerPoolOf(source) === undefined ? 'Encrypting the disks' : 'Unlocking the disks')
      const devices = await disks.add(diskIdsIn(source), passphrase, task.signal, task.devices)
      await type.create(pool, source, { ...task, devices })
      await disks.unlockAutomatically(passphrase, isShared || (task.unlockAutomatically ?? false))
    },

    ...(addDisks && {
      async addDisks(pool, source, ids, task) {
        if (!source.encrypted) return await addDisks(pool, source, ids, task)
        task.log('Encrypting the disks')
        const devices = await disksOf(pool, source).add(ids, passphraseIn(task), task.signal, task.devices)
        return await addDisks(pool, source, ids, { ...task, devices })
      },
    }),

    async attach(pool, source, use) {
      if (source.encrypted) await disksOf(pool, source).connect()
      await type.attach(pool, source, use)
    },

    async detach(pool, source) {
      await type.detach(pool, source)
      // Only one host removes a shared pool; the others just disconnect.
      if (source.encrypted && isShared) await disksOf(pool, source).lock('later')
    },

    async space(pool, source) {
      if (!source.encrypted) return await type.space(pool, source)
      const disks = disksOf(pool, source)
      await disks.requireConnected()
      const headerProblem = await disks.headerProblem()
      return { ...(await type.space(pool, source)), ...(headerProblem && { headerProblem }) }
    },

    async grow(pool, source) {
      if (source.encrypted) await disksOf(pool, source).grow()
      await type.grow?.(pool, source)
    },

    async destroy(pool, source, task) {
      if (!source.encrypted) return await type.destroy(pool, source, task)
      // Even when its creation fails: the disks hold the only copy of the data.
      if (formerPoolOf(source) !== undefined)
        return task.log('The data on the disks was kept. You can erase them on the host page.')
      const disks = disksOf(pool, source)
      // `detach` has locked it. Without a key, its creation has not ended, so it has no volumes.
      if (isShared && (await disks.unlocksAutomatically()) && (await disks.exist())) await disks.connect()
      await type.destroy(pool, source, task)
      if (await type.hasRemains?.(pool, source)) return
      await type.release?.(await disks.devices())
      task.log('Erasing the keys on the disks')
      await disks.erase()
    },

    async forget(pool, source) {
      if (!source.encrypted) return
      const disks = disksOf(pool, source)
      await type.release?.(await disks.devices())
      await disks.forget()
      known.delete(pool.id)
    },
  }
}
