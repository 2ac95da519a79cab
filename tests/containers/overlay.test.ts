import { expect, it } from 'vitest'
import { overlayStage } from '../system/stages/overlay.ts'
import { projectsStage } from '../system/stages/projects.ts'
import { routersStage } from '../system/stages/routers.ts'
import { securityGroupsStage } from '../system/stages/security-groups.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

onContainers('two hosts', { name: 'overlay', tolerated: [FLOWS_AT_EXIT] }, hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  overlayStage(hosts)

  it('had the flows of each VM in time when it started or arrived', () => {
    for (const host of hosts.all)
      expect(host.journal('--unit=limiquantixd')).not.toContain('is not connected to its overlay')
  })

  routersStage(hosts)
  securityGroupsStage(hosts)
  projectsStage(hosts)
})
