import { join } from 'node:path'
import type { ConfirmedFeature, FeatureContext, Ports } from '../../feature.ts'
import { fullNames } from '../../system/network/fqdn.ts'
import * as openssl from '../../system/openssl.ts'
import { type Challenges, createChallenges } from './acme.challenges.ts'
import { createHttpAcmeDriver } from './acme.driver.http.ts'
import { createSimAcmeDriver } from './acme.driver.sim.ts'
import { acmeRoutes } from './acme.routes.ts'
import { createAcmeService } from './acme.service.ts'
import { certificateRenewal } from './certificate.renewal.ts'
import { certificateRoutes } from './certificate.routes.ts'
import { type CertificateService, certificateExecutor, createCertificateService } from './certificate.service.ts'
import { type CertificateStore, certificateStore } from './certificate.ts'

export type { Challenges } from './acme.challenges.ts'
export type { CertificateStore, KeyPair } from './certificate.ts'

interface CertificateFeature extends ConfirmedFeature<CertificateService> {
  store: CertificateStore
  /** What plain HTTP serves to an ACME server. */
  challenges: Challenges
}

export function certificateFeature(context: FeatureContext, { changes, proxy }: Ports): CertificateFeature {
  const { core, config, sim, hostName } = context
  const store = certificateStore({
    directory: join(config.stateDir, 'tls'),
    signer: openssl,
    hostName,
    fullNames: sim ? async () => [] : fullNames,
    log: core.log,
  })
  const service = createCertificateService(store, changes, core.hostId)
  const challenges = createChallenges()
  const driver = sim
    ? createSimAcmeDriver({ stepMs: 200 })
    : createHttpAcmeDriver({ directory: join(config.stateDir, 'acme'), proxies: proxy })
  const acme = createAcmeService(core, driver, { hostName, certificates: service, challenges })
  return {
    service,
    store,
    challenges,
    routes: [certificateRoutes(service), acmeRoutes(acme)],
    executor: certificateExecutor(store),
    background: {
      'renewal of the own certificate': certificateRenewal(service, core),
      'certificate renewal': acme,
    },
  }
}
