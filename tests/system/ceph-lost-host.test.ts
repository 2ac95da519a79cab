import { it } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { onHosts } from './on-hosts.ts'
import { lostCephHostStage } from './stages/ceph-lost-host.ts'
import { BRAVO, CHARLIE } from './three-hosts.ts'

let extension = ''
const prepare = async () => {
  extension = await ensureExtension()
}

onHosts(
  'three appliances, one of which is lost',
  hosts => {
    it('form a cluster', async () => {
      await hosts.bootAndJoin(BRAVO)
      await hosts.bootAndJoin(CHARLIE)
    }, 3_600_000)

    lostCephHostStage(hosts, () => extension)
  },
  { prepare, slowdown: 4 },
)
