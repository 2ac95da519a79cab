import { afterAll, it } from 'vitest'
import { FENCING_FAULTS } from '../system/guard.ts'
import { guestStage } from './interruptions/guest.ts'
import { Site } from './interruptions/site.ts'
import { walkStage } from './interruptions/walk.ts'
import { onContainers } from './lab/suite.ts'

onContainers('three hosts that fail during operations', { name: 'interruptions', tolerated: FENCING_FAULTS }, hosts => {
  const site = new Site(hosts)
  afterAll(() => site.vms.stop())

  it('form a cluster with high availability', () => site.start())
  guestStage(site)
  walkStage(site)
})
