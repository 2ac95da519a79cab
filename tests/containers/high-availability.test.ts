import { it } from 'vitest'
import { highAvailabilityStage } from '../system/stages/high-availability.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const tolerated = [
  KILLED_SERVICE,
  // It is killed while it starts.
  /^systemd: Failed to start limiquantixd\.service/,
  /the lease of this host has expired/,
]

onContainers('three hosts', { name: 'high-availability', tolerated }, hosts => {
  it('form a cluster', async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE)
  })

  highAvailabilityStage(hosts, CHARLIE)
})
