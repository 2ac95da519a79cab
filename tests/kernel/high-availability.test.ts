import { it } from 'vitest'
import { highAvailabilityStage } from '../system/stages/high-availability.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

onKernelHosts('two hosts', { name: 'high-availability', others: [BRAVO], guestCpuPercent: 50 }, hosts => {
  it('form a cluster', async () => await hosts.joinNew(BRAVO))

  highAvailabilityStage(hosts)
})
