import { openRecords } from '../../core/kinds/record-store.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { integrationRoutes } from './integration.routes.ts'
import { linuxMachine } from './machine.driver.linux.ts'
import { simulatedMachine } from './machine.driver.sim.ts'
import { prometheusRoutes } from './prometheus.routes.ts'
import { createScrape } from './scrape.ts'
import { targetsOf } from './targets.rules.ts'

export { prometheusRoutes } from './prometheus.routes.ts'

/** Metrics of this host, in the format of Prometheus. A host that is not scraped measures nothing for them. */
export function prometheusFeature(
  { core, config, sim, version }: FeatureContext,
  { monitoring }: Ports,
): Feature<{ text(): Promise<string[]> }> {
  const text = createScrape(core, monitoring, sim ? simulatedMachine : linuxMachine, version)
  const targets = async (domain: string | undefined) => {
    const members = await openRecords(core.store, memberRecord).listReadable()
    const portOf = (hostId: string) => members.find(({ id }) => id === hostId)?.value.port ?? config.listen.port
    return targetsOf(await monitoring.cluster(), portOf, domain)
  }
  return { service: { text }, routes: [prometheusRoutes(text), integrationRoutes(targets)] }
}
