import { afterAll, describe } from 'vitest'
import { everyModule } from '../../tests/lib/automation/every-module.ts'
import { SITE_HOSTS, simulatedSite } from '../../tests/lib/automation/site.ts'
import { SimService } from '../../tests/lib/service.ts'

let services: SimService[] = []
afterAll(() => Promise.all(services.map(each => each.stop())))

describe('the module', () => {
  everyModule(async () => {
    services = await Promise.all(SITE_HOSTS.map(each => SimService.start(each)))
    return await simulatedSite(services)
  })
})
