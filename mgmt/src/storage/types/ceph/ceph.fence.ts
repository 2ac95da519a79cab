import { blocklist } from '../../../system/ceph/blocklist.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import type { PoolFence } from '../../fencing/fence.port.ts'
import { partOf } from '../lvm-thin/lvm-thin.rules.ts'
import { explainAccess } from './ceph.images.ts'

/** Our user may not remove entries. A host that returns maps its images again, with new addresses. */
const BLOCK_SECONDS = 7 * 24 * 3600
/** Reserved for documentation (RFC 5737). */
const NO_CLIENT = '192.0.2.1:0/1'

export function cephFence(at: rbd.RbdPool): PoolFence {
  const block = (clients: readonly string[], seconds: number) =>
    blocklist(at, clients, seconds).catch(cause => {
      if (!rbd.isDenied(cause)) throw explainAccess(cause)
      throw new Error(
        `The Ceph user "${at.user}" may not blocklist clients. Give it the monitor capability "profile rbd".`,
        { cause },
      )
    })
  return {
    method: 'ceph-blocklist',
    check: () => block([NO_CLIENT], 1),
    keys: async () =>
      (await rbd.clientsOf(at.pool)).flatMap(({ image, address }) => {
        const volumeId = partOf(image)?.volumeId
        return volumeId === undefined ? [] : [{ key: address, volumeId }]
      }),
    revoke: clients => block(clients, BLOCK_SECONDS),
  }
}
