import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { highAvailabilityStage } from './stages/high-availability.ts'
import { BRAVO } from './three-hosts.ts'

onHosts(
  'two appliances',
  hosts => {
    it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

    highAvailabilityStage(hosts)
  },
  // At rest, a member with high availability takes three quarters of its emulated processor. With a guest that boots,
  // it misses the timeouts of the other host.
  { slowdown: 2 },
)
