import { join } from 'node:path'
import type { Feature, FeatureContext } from '../feature.ts'
import { acmeKeys } from './acme-keys.ts'
import { secretsRoutes } from './secrets.routes.ts'
import { createSecretsService, type SecretsService } from './secrets.service.ts'

export function secretsFeature({ core, config }: FeatureContext): Feature<SecretsService> {
  const service = createSecretsService(core, () => acmeKeys(join(config.stateDir, 'acme'), core.hostId))
  return { service, routes: [secretsRoutes(service)] }
}
