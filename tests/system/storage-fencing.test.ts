import { it } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { onHosts } from './on-hosts.ts'
import { storageFencingStage } from './stages/storage-fencing.ts'
import { BRAVO } from './three-hosts.ts'

let extension = ''
const prepare = async () => {
  extension = await ensureExtension()
}

onHosts(
  'two appliances with an iSCSI disk and a Ceph cluster',
  hosts => {
    it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

    storageFencingStage(hosts, () => extension)
  },
  { prepare, slowdown: 4 },
)
