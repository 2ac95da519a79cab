import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { multipathStage, sasDevices } from './stages/multipath.ts'
import { sharedDiskStage } from './stages/shared-disk.ts'
import { BRAVO } from './three-hosts.ts'

onHosts(
  'two appliances with a storage system',
  hosts => {
    it('form a cluster', async () => {
      hosts.devices = await sasDevices()
      await hosts.bootAndJoin(BRAVO)
    }, 2_400_000)

    sharedDiskStage(hosts)
    multipathStage(hosts)
  },
  { slowdown: 3 },
)
