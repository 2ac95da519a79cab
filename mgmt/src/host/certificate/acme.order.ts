import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Challenges } from './acme.challenges.ts'
import { millisecondsUntilValid } from './acme.dates.ts'
import type { AcmeDriver } from './acme.driver.ts'
import { issuedAs, missingNames, namesToOrder } from './acme.rules.ts'
import type { AcmeConfig } from './acme.schema.ts'
import type { acmeStore } from './acme.store.ts'
import type { CertificatePort } from './certificate.port.ts'

export interface OrderContext {
  core: Pick<Core, 'tasks' | 'events' | 'log'>
  driver: AcmeDriver
  certificates: CertificatePort
  challenges: Challenges
  records: ReturnType<typeof acmeStore>
  now: () => Date
  /** Called when an order has ended, successful or not. */
  onEnd: () => void
}

export interface CertificateRequest {
  config: AcmeConfig
  hostName: string
  requestor: Requestor
  /** Seconds in which the new certificate has to be confirmed; null when it replaces one for the same names. */
  confirmSeconds: number | null
}

/** How far the CA's clock may be ahead of ours. */
const CLOCK_DIFFERENCE_MS = 300_000

const TARGET = { kind: 'settings', id: 'certificate', name: 'TLS certificate' } as const

/**
 * Orders a certificate as a task, which succeeds when the certificate is in use, even if it still has to be confirmed.
 */
export function startOrder(context: OrderContext, request: CertificateRequest): Promise<Task> {
  const { core, driver, certificates, challenges, records, now, onEnd } = context
  const { config, requestor, confirmSeconds } = request
  const { directory, contact, ca } = config
  const names = namesToOrder(config, request.hostName)
  const outcomeOf = (outcome: 'issued' | 'failed') => ({ at: now().toISOString(), outcome, requestor: requestor.name })

  const remember = async (error: unknown) => {
    const before = await records.record()
    const message = error instanceof Error ? error.message : String(error)
    const attempts = (before.problem?.attempts ?? 0) + 1
    const problem = { at: now().toISOString(), message, attempts }
    await records.putRecord({ ...before, lastOrder: outcomeOf('failed'), problem })
    core.log.warn({ err: error, directory, names, attempts }, 'no certificate was issued')
  }

  const spec = {
    kind: 'certificate.order',
    title: `Request a certificate for ${names.join(', ')}`,
    targets: [TARGET],
    requestor: requestor.name,
    cancellable: true,
  }
  return core.tasks.start(spec, async task => {
    try {
      const pair = await driver.order(
        { directory, contact, names, ca, kid: config.externalAccount?.kid ?? null },
        {
          signal: task.signal,
          challenges,
          step(done, total, message) {
            task.progress(done, total)
            task.log(message)
          },
        },
      )
      const early = millisecondsUntilValid(pair.certificate, now())
      if (early > 0 && early <= CLOCK_DIFFERENCE_MS) {
        task.log(`The clock of the CA is ${Math.ceil(early / 1000)} s ahead: waiting until the certificate is valid`)
        await delay(early + 1000, undefined, { signal: task.signal })
      }
      const { fingerprint256, subjectAltNames } = certificates.inspect(pair)
      const missing = missingNames(names, subjectAltNames)
      if (missing.length > 0) {
        throw new ApiError(
          'unavailable',
          `The certificate does not cover ${missing.join(', ')}, so it was not installed.`,
        )
      }
      task.signal.throwIfAborted()
      const before = await records.record()
      certificates.requireNone()
      const replaced = issuedAs(before, certificates.describe().fingerprint256)
      // Recorded before it is used, so that either certificate can be recognised and renewed later.
      await records.putRecord({ ...before, issued: { fingerprint256, directory, names }, replaced })
      if (confirmSeconds === null) await certificates.adopt(pair)
      else await certificates.replace({ ...pair, confirmWithinSeconds: confirmSeconds }, requestor)
      task.log(
        confirmSeconds === null ? 'The certificate is in use' : 'The certificate is pending. Confirm it to keep it',
      )
      await records.putRecord({ ...(await records.record()), lastOrder: outcomeOf('issued'), problem: null })
      core.log.info({ directory, names, fingerprint256 }, 'a certificate was issued')
    } catch (error) {
      if (!task.signal.aborted) await remember(error)
      throw error
    } finally {
      onEnd()
      core.events.resource('settings', 'certificate', 'updated')
    }
  })
}
