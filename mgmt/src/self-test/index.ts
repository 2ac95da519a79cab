import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { createLinuxSelfTestDriver } from './self-test.driver.linux.ts'
import { createSimSelfTestDriver } from './self-test.driver.sim.ts'
import type { SelfTestDriver } from './self-test.driver.ts'
import { selfTestFiles } from './self-test.files.ts'
import type { SelfTestPort, SelfTestPorts } from './self-test.port.ts'
import { selfTestRoutes } from './self-test.routes.ts'
import { createSelfTestService } from './self-test.service.ts'

/** Tests inject faults into `driver`. */
export function selfTestFeature(
  { core, config, sim }: FeatureContext,
  { hosts, maintenance, storage, networks, peers }: Ports,
  { vms, hardware }: Pick<SelfTestPorts, 'vms' | 'hardware'>,
): Feature<SelfTestPort> & { driver: SelfTestDriver } {
  const driver = sim ? createSimSelfTestDriver(vms) : createLinuxSelfTestDriver(config, vms)
  const ports = { hosts, maintenance, storage, networks, peers, vms, hardware }
  const service = createSelfTestService({
    core,
    ports,
    driver,
    files: selfTestFiles(join(config.stateDir, 'self-test')),
  })
  return {
    service,
    driver,
    routes: [selfTestRoutes(service)],
    background: { 'self-test': service },
    supportData: { 'self-test': service.get },
  }
}
