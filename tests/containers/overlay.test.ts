import { it } from 'vitest'
import { overlayStage } from '../system/stages/overlay.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'

onContainers('two hosts', { name: 'overlay' }, hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  overlayStage(hosts)
})
