import { onContainers } from './lab/suite.ts'
import { copiesStage } from './safe-defaults/copies.ts'
import { deletionsStage } from './safe-defaults/deletions.ts'
import { failedHostStage, joiningStage, plannedWorkStage } from './safe-defaults/hosts.ts'
import { Site } from './safe-defaults/site.ts'
import { terraformStage } from './safe-defaults/terraform.ts'

/** Ordinary requests by `lqx` and OpenTofu, with no option beyond those that say what to act on. */
onContainers('the defaults of a cluster of two hosts', { name: 'safe-defaults' }, hosts => {
  const site = new Site(hosts)
  for (const stage of [joiningStage, deletionsStage, terraformStage, copiesStage, plannedWorkStage, failedHostStage])
    stage(site)
})
