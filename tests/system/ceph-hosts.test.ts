import { it } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { onHosts } from './on-hosts.ts'
import { cephOnHostsStage } from './stages/ceph-on-hosts.ts'
import { BRAVO, CHARLIE } from './three-hosts.ts'

let extension = ''
const prepare = async () => {
  extension = await ensureExtension()
}

onHosts(
  'three appliances with storage of their own',
  hosts => {
    it('form a cluster, one from the page of the first, one from its own setup page', async () => {
      await hosts.bootAndJoin(BRAVO)
      await hosts.bootAndSetUp(CHARLIE)
    }, 3_600_000)

    cephOnHostsStage(hosts, () => extension)
  },
  { prepare, slowdown: 4 },
)
