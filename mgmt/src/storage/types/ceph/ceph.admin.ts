import { randomUUID } from 'node:crypto'
import { ApiError } from '../../../core/api/errors.ts'
import type { ExtensionPort } from '../../../host/extensions/extension.port.ts'
import type { Administration } from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { PoolRef } from '../pool.types.ts'
import { ADMIN, clientSettings } from './ceph.rules.ts'
import type { CephStore } from './ceph.store.ts'
import { keyring } from './config.rules.ts'

/** Acts as `client.admin` of a managed cluster, even on a host that is not part of it. */
export const cephAdministrator =
  (keys: Pick<CephStore, 'get'>, extensions: () => Pick<ExtensionPort, 'activate'>) =>
  async <T>(pool: Pick<PoolRef, 'id'>, work: (at: Administration) => Promise<T>): Promise<T> => {
    if ((await daemons.ownerHere()) === pool.id) return await work({ configFile: daemons.CONFIG })
    const { own, monitors = [] } = (await keys.get(pool.id)) ?? {}
    if (own === undefined) throw new ApiError('unavailable', 'The keys of this pool are missing.')
    await extensions().activate('ceph')
    const id = `check-${randomUUID()}`
    try {
      const admin = keyring([{ name: ADMIN, key: own.adminKey }])
      await daemons.writeClient(id, clientSettings({ monitors }, daemons.clientKeyring(id)), admin)
      return await work({ configFile: daemons.clientConfig(id) })
    } finally {
      await daemons.removeClient(id)
    }
  }
