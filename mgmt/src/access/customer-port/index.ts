import { ifSaved, NEVER_SAVED, systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext } from '../../feature.ts'
import { customerPortRoutes } from './customer-port.routes.ts'
import { CustomerPortSettings } from './customer-port.schema.ts'
import { type CustomerPortService, createCustomerPortService } from './customer-port.service.ts'
import { nftPortFilter } from './filter.driver.nft.ts'
import { simPortFilter } from './filter.driver.sim.ts'

export { serveCustomerPort } from './gate.ts'

export function customerPortFeature({ core, sim }: FeatureContext): Feature<CustomerPortService> {
  const service = createCustomerPortService(core, sim ? simPortFilter : nftPortFilter)
  return {
    service,
    routes: [customerPortRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'customer-port',
        title: 'Customer port',
        scope: 'installation',
        schema: CustomerPortSettings,
        read: () => service.get().then(ifSaved),
        write: saved => service.change(saved, NEVER_SAVED),
      }),
    ],
  }
}
