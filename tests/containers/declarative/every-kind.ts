import { afterAll } from 'vitest'
import { everyModule } from '../../lib/automation/every-module.ts'
import { everyResource } from '../../lib/automation/every-resource.ts'
import { prepareSite } from '../../lib/automation/site.ts'
import { HOST_NAME } from '../../system/context.ts'
import { BRAVO, CHARLIE } from '../../system/three-hosts.ts'
import { startBmc } from '../lab/bmc.ts'
import { SHARED } from '../lab/container.ts'
import { FLOWS_AT_EXIT } from '../lab/health.ts'
import { onContainers } from '../lab/suite.ts'

/** The emulated tests `declarative-devices` and `storage-fencing` cover these. */
const NOT_IN_A_LAB = [
  'iscsi_target',
  'host_iscsi_target',
  'nvme_subsystem',
  'pool_fencing',
  'host_sriov_device',
  'host_keyboard',
  'management_network',
  // It would need a fourth host, and has no driver: the simulator runs the same code.
  'site',
]

/** Each tool on three hosts of its own. */
export function everyKind(): void {
  for (const [tool, define] of Object.entries({ tofu: everyResource, ansible: everyModule }))
    onContainers(`every kind of resource, with ${tool}`, { name: tool, tolerated: [FLOWS_AT_EXIT] }, hosts => {
      const cleanup = new AsyncDisposableStack()
      afterAll(() => cleanup.disposeAsync())
      const exported = async () => cleanup.adopt(await hosts.startNfs(), nfs => nfs.stop()).source

      define(async () => {
        const [bravo, charlie] = await Promise.all([hosts.boot(BRAVO), hosts.boot(CHARLIE)])
        await hosts.confirm(await hosts.api.change('PATCH', `/api/v1/hosts/${HOST_NAME}`, { hostName: 'alpha' }))
        const nfs = { pool: await exported(), vault: await exported(), earlier: await exported() }
        const site = await prepareSite(hosts.api, { bravo, charlie, directory: SHARED, nfs, clients: '10.0.2.0/24' })
        const { ipmi } = cleanup.use(await startBmc(hosts.first))
        site.examples.bmc = { ...site.examples.bmc, values: { host_id: 'alpha', ...ipmi } }
        return site
      }, NOT_IN_A_LAB)
    })
}
