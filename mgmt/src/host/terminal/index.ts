import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { linuxTerminal } from './terminal.driver.linux.ts'
import { openSimulatedShell } from './terminal.driver.sim.ts'
import { terminalRoutes } from './terminal.routes.ts'
import { createTerminalService, type TerminalService } from './terminal.service.ts'

export function terminalFeature(
  { core, config, sim, accounts }: FeatureContext,
  { hosts }: Ports,
): Feature<TerminalService> {
  const driver = { ...linuxTerminal(config.stateDir), ...(sim && { openShell: openSimulatedShell }) }
  const service = createTerminalService(core, driver, hosts)
  return { service, routes: [terminalRoutes(service, accounts)] }
}
