import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { inTurns } from '../../../core/lib/in-turn.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { isErasureCoded } from '../../../system/ceph/df.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { readText } from '../../../system/files/files.ts'
import { explainAccess } from './ceph.images.ts'
import { clientSettings, erasureCoded } from './ceph.rules.ts'
import type { CephAccess, CephStore } from './ceph.store.ts'
import { keyring, monitorsIn } from './config.rules.ts'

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
  const inTurn = inTurns()
  /**
   * The kernel's client does not pick up a new key, or monitors that all changed their addresses, so unused images are
   * unmapped. The file has the former monitors until that is done, also across a restart of the service.
   */
  const write = async (poolId: string, access: CephAccess) => {
    const former = monitorsIn((await readText(daemons.clientConfig(poolId))) ?? '')
    const haveMoved = former.length > 0 && !access.monitors.some(each => former.includes(each))
    if (haveMoved || (written.get(poolId) ?? access).key !== access.key) await rbd.disconnectAll(access.pool)
    await writeClient(poolId, access)
    written.set(poolId, access)
  }
  return {
    /** The pools in Ceph that this host uses. */
    pools: (): (rbd.RbdPool & { id: string })[] =>
      [...written].map(([id, { user, pool }]) => ({ id, configFile: daemons.clientConfig(id), user, pool })),
    write: (poolId: string, access: CephAccess) => inTurn(() => write(poolId, access)),
    async remove(poolId: string): Promise<void> {
      written.delete(poolId)
      await daemons.removeClient(poolId)
    },
    /** Follows monitors and keys that were changed on any host. */
    refresh: () =>
      inTurn(async () => {
        for (const [poolId, before] of [...written]) {
          const now = await keys.get(poolId)
          if (now !== undefined && now.isRemoved !== true && !isDeepStrictEqual(now, before)) await write(poolId, now)
        }
      }),
  }
}
