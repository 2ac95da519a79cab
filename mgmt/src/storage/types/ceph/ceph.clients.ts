import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as daemons from '../../../system/ceph/daemons.ts'
import { isErasureCoded } from '../../../system/ceph/df.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { explainAccess } from './ceph.images.ts'
import { clientSettings, erasureCoded } from './ceph.rules.ts'
import type { CephAccess, CephStore } from './ceph.store.ts'
import { keyring } from './config.rules.ts'

async function writeClient(id: string, { monitors, user, key }: CephAccess): Promise<void> {
  const keys = keyring([{ name: `client.${user}`, key }])
  await daemons.writeClient(id, clientSettings({ monitors }, daemons.clientKeyring(id)), keys)
}

/** For pools that this host does not use, or not yet. */
export const asUser = async (access: CephAccess, work: (at: rbd.RbdPool) => Promise<void>) => {
  const id = `check-${randomUUID()}`
  try {
    await writeClient(id, access)
    await work({ configFile: daemons.clientConfig(id), user: access.user, pool: access.pool })
  } catch (error) {
    throw explainAccess(error)
  } finally {
    await daemons.removeClient(id)
  }
}

/** Tries the operations that a pool needs. */
export const tryImages = async (at: rbd.RbdPool) => {
  const image = `check-${randomUUID()}`
  await rbd.createImage(at, image, 1024 ** 2).catch(async error => {
    const isCoded = !rbd.isSilent(error) && (await isErasureCoded(at).catch(() => false))
    throw isCoded ? erasureCoded(at.pool, error) : error
  })
  await rbd.removeImage(at, image)
}

/** The configuration and keyrings that Ceph clients on this host use. */
export function cephClients(keys: Pick<CephStore, 'get'>) {
  const written = new Map<string, CephAccess>()
  return {
    /** The pools in Ceph that this host uses. */
    pools: (): rbd.RbdPool[] =>
      [...written].map(([id, { user, pool }]) => ({ configFile: daemons.clientConfig(id), user, pool })),
    async write(poolId: string, access: CephAccess): Promise<void> {
      await writeClient(poolId, access)
      written.set(poolId, access)
    },
    async remove(poolId: string): Promise<void> {
      written.delete(poolId)
      await daemons.removeClient(poolId)
    },
    /** Follows monitors and keys that were changed on any host. */
    async refresh(): Promise<void> {
      for (const [poolId, before] of [...written]) {
        const now = await keys.get(poolId)
        if (now === undefined || now.isRemoved === true || isDeepStrictEqual(now, before)) continue
        await writeClient(poolId, now)
        // The kernel client does not pick up a new key, or monitors that all changed their addresses. Unused images are
        // mapped again on demand.
        const isStale = now.key !== before.key || !now.monitors.some(each => before.monitors.includes(each))
        if (isStale) await rbd.disconnectAll(now.pool)
        written.set(poolId, now)
      }
    },
  }
}
