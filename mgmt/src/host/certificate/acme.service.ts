import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { checkCaCertificates } from '../../core/lib/certificates.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { Challenges } from './acme.challenges.ts'
import type { AcmeDriver } from './acme.driver.ts'
import { startOrder } from './acme.order.ts'
import {
  isOfTheseSettings,
  issuedAs,
  namesToOrder,
  nextCheckMs,
  nextOrderAt,
  retryMs,
  whyNotOrder,
} from './acme.rules.ts'
import type { Acme, AcmeConfig, AcmeRecord, AcmeUpdate } from './acme.schema.ts'
import { acmeStore } from './acme.store.ts'
import type { CertificatePort } from './certificate.port.ts'

export interface AcmeService extends Service {
  get(): Promise<{ acme: Acme; revision: number }>
  /** Persisted when it resolves. Throws `etag_mismatch`, `invalid_request`. */
  set(update: AcmeUpdate, ifRevision: (revision: number) => void): Promise<Acme>
  /**
   * Orders a certificate now and applies it until it is confirmed. Throws `illegal_state`, `invalid_request`, `locked`.
   */
  order(confirmSeconds: number, requestor: Requestor): Promise<Task>
}

export interface AcmePorts {
  hostName(): string
  certificates: CertificatePort
  challenges: Challenges
}

export interface AcmeTimes {
  now?: () => Date
}

/** Delay after the start of the service, until plain HTTP is served, and after a failed check. */
const SOON_MS = 60_000

const invalid = (message: string, why: Record<string, string>) =>
  new ApiError('invalid_request', message, {
    details: { issues: Object.entries(why).map(([path, message]) => ({ in: 'body', path, message })) },
  })

/** Orders certificates from the configured ACME server and renews them. */
export function createAcmeService(
  core: Core,
  driver: AcmeDriver,
  { hostName, certificates, challenges }: AcmePorts,
  { now = () => new Date() }: AcmeTimes = {},
): AcmeService {
  const records = acmeStore(core.hostStore, core.hostId)
  const workers = core.workers.group()
  let renewal: Worker | undefined
  let triedAt = Number.NEGATIVE_INFINITY
  const inTurn = inTurns()
  const checkAgain = () => renewal?.wake()
  const context = { core, driver, certificates, challenges, records, now, onEnd: checkAgain }

  const inPlace = (config: AcmeConfig, record: AcmeRecord) =>
    isOfTheseSettings(issuedAs(record, certificates.describe().fingerprint256), config, hostName())

  /** When the next automatic order is due; undefined when none is planned. */
  const orderAt = (config: AcmeConfig, record: AcmeRecord): number | undefined =>
    config.enabled && inPlace(config, record) ? nextOrderAt(certificates.describe(), record.problem) : undefined

  const get = async () => {
    const { config, revision } = await records.config()
    const record = await records.record()
    const at = orderAt(config, record)
    const state = {
      names: namesToOrder(config, hostName()),
      inPlace: inPlace(config, record),
      nextRenewal: at === undefined ? null : new Date(Math.max(at, now().getTime())).toISOString(),
      lastOrder: record.lastOrder,
      problem: record.problem,
    }
    return { acme: { config, state }, revision }
  }

  const check = async (update: AcmeUpdate) => {
    const why = update.enabled ? whyNotOrder({ ...update }, hostName()) : undefined
    if (why !== undefined) throw invalid('These settings are not enough to order a certificate.', why)
    const { ca, externalAccount } = update
    if (ca !== null) {
      try {
        checkCaCertificates(ca)
      } catch (error) {
        const why = error instanceof Error ? error.message : String(error)
        throw invalid('The CA certificate of the ACME server cannot be used.', { ca: why })
      }
    }
    if (externalAccount?.hmacKey === null && !(await driver.hasExternalKey(externalAccount.kid))) {
      const hmacKey = 'enter the key that the CA gave you for this key ID'
      throw invalid('The key of the external account is missing.', { 'externalAccount.hmacKey': hmacKey })
    }
  }

  const keepExternalKey = async ({ externalAccount }: AcmeUpdate) => {
    if (externalAccount === null) return await driver.writeExternalKey(null)
    const { kid, hmacKey } = externalAccount
    if (hmacKey !== null) await driver.writeExternalKey({ kid, hmacKey })
  }

  /** Renews the certificate if it is due, and returns the milliseconds until the next check. */
  const renewIfDue = async (): Promise<number> => {
    const { config } = await records.config()
    const due = orderAt(config, await records.record())
    // Limits the orders even if their results cannot be stored.
    const isTooSoon = now().getTime() - triedAt < retryMs(1, certificates.describe())
    if (due !== undefined && due <= now().getTime() && !isTooSoon) {
      // A pending change of the certificate or the host name takes precedence.
      certificates.requireNone()
      triedAt = now().getTime()
      const request = { config, hostName: hostName(), requestor: { name: 'system' }, confirmSeconds: null }
      await core.tasks.wait((await startOrder(context, request)).id)
    }
    return nextCheckMs(now().getTime(), orderAt(config, await records.record()), Math.random())
  }

  return {
    async start() {
      renewal = workers.add('acme-renewal', {
        title: 'Renewing the certificate from a CA',
        everyMs: SOON_MS,
        retryMs: SOON_MS,
        run: async ({ again }) => again(await renewIfDue()),
      })
    },
    close: workers.close,
    get,

    async set(update, ifRevision) {
      return await inTurn(async () => {
        const { revision } = await records.config()
        ifRevision(revision)
        await check(update)
        await keepExternalKey(update)
        const kid = update.externalAccount?.kid
        const config = { ...update, externalAccount: kid === undefined ? null : { kid } }
        if (!(await records.putConfig(config, revision))) throw changedMeanwhile()
        // Problems with the previous settings no longer apply.
        await records.putRecord({ ...(await records.record()), problem: null })
        core.log.info({ directory: config.directory, enabled: config.enabled }, 'certificates from a CA')
        core.events.resource('settings', 'certificate', 'updated')
        checkAgain()
        return (await get()).acme
      })
    },

    async order(confirmSeconds, requestor) {
      const { config } = await records.config()
      if (!config.enabled) {
        throw new ApiError('illegal_state', 'Certificates from a CA are turned off. Save the settings first.')
      }
      const why = whyNotOrder(config, hostName())
      if (why !== undefined) throw new ApiError('illegal_state', `Not possible yet: ${Object.values(why).join('; ')}.`)
      certificates.requireNone()
      return await startOrder(context, { config, hostName: hostName(), requestor, confirmSeconds })
    },
  }
}
