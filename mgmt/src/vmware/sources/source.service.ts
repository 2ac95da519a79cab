import { isDeepStrictEqual } from 'node:util'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { asStored, createResourceService } from '../../core/kinds/resource.service.ts'
import { mappingRecord } from '../mapping/mapping.kind.ts'
import { failedLogin, worstOf } from './check.rules.ts'
import { createConnections } from './connections.ts'
import type { SourceDriver } from './source.driver.ts'
import { SourceError, type SourceFailure } from './source.errors.ts'
import { type Source, sourceCheckRecord, sourceKind } from './source.kind.ts'
import type { SourceConfig, VmwareSource, VmwareSourceCheck } from './source.schema.ts'

const LOGIN_MS = 30_000
const FIELDS: Partial<Record<SourceFailure, string>> = {
  certificate: 'fingerprint',
  login: 'password',
  privilege: 'user',
}

function blameField(error: unknown): never {
  throw error instanceof SourceError ? invalidField(FIELDS[error.reason] ?? 'address', error.message) : error
}

export type SourceService = ReturnType<typeof createSourceService>

export function createSourceService(core: Core, driver: SourceDriver, hostName: () => string) {
  const checks = openRecords(core.store, sourceCheckRecord)

  async function viewOf(source: Omit<Source, 'revision'>): Promise<VmwareSource> {
    const { password: _, ...config } = source.config
    return { ...source, config, state: { lastCheck: (await checks.get(source.id))?.value ?? null } }
  }

  const plain = createResourceService(core, sourceKind, {
    limit: { max: 64, advice: 'Delete one whose VMs have been imported.' },
    view: sources => Promise.all(asStored(sources).map(viewOf)),
  })
  const connections = createConnections(driver, plain.store)

  async function tryLogin(config: SourceConfig): Promise<void> {
    const connection = driver.connect(config)
    await connection
      .product(AbortSignal.timeout(LOGIN_MS))
      .catch(blameField)
      .finally(() => connection.close())
  }

  const create: typeof plain.create = async body => {
    await tryLogin(body)
    return await plain.create(body)
  }

  const update: typeof plain.update = async (before, body) => {
    const { name: _, ...given } = Object.fromEntries(Object.entries(body).filter(([, value]) => value !== undefined))
    const config: SourceConfig = { ...before.config, ...given }
    if (isDeepStrictEqual(config, before.config)) return await plain.update(before, body)
    // Otherwise an edit could send the stored password to any server.
    if (config.fingerprint !== before.config.fingerprint && body.password === undefined)
      throw invalidField('password', 'Enter the password again, because the certificate has changed.')
    await tryLogin(config)
    await checks.delete(before.id)
    return await plain.update(before, body)
  }

  /** On a new connection, because a session that exists proves nothing about the password. */
  async function examine(
    { config }: Source,
    signal: AbortSignal,
  ): Promise<Pick<VmwareSourceCheck, 'product' | 'findings'>> {
    const connection = driver.connect(config)
    try {
      return { product: await connection.product(signal), findings: await connection.check(signal) }
    } catch (error) {
      if (!(error instanceof SourceError)) throw error
      return { product: null, findings: [failedLogin(config.address, error.message)] }
    } finally {
      await connection.close()
    }
  }

  async function check(id: string, by: Requestor) {
    const source = await plain.store.require(id)
    const targets = [{ kind: sourceKind.name, id, name: source.name }]
    const title = `Check VMware source ${source.name}`
    const spec = { kind: 'vmware-source.check', title, targets, requestor: by.name, cancellable: true }
    return await core.tasks.start(spec, async task => {
      const { product, findings } = await examine(source, task.signal)
      for (const { subject, status, message } of findings) task.log(`${subject} (${status}): ${message}`)
      const checkedAt = new Date().toISOString()
      if (!isDeepStrictEqual((await plain.store.require(id)).config, source.config))
        throw new SourceError('busy', 'The source was edited during the check. Check it again.')
      await checks.put(id, { checkedAt, hostName: hostName(), status: worstOf(findings), product, findings })
      core.events.resource(sourceKind.name, id, 'updated')
      const failure = findings.find(({ status }) => status === 'failed')
      if (failure !== undefined) throw new SourceError('refused', `${failure.subject}: ${failure.message}`)
    })
  }

  async function remove(id: string): Promise<void> {
    await plain.store.delete(id)
    await checks.delete(id)
    await openRecords(core.store, mappingRecord).delete(id)
    await connections.forget(id)
  }

  const certificate = (address: string) => driver.certificate(address, AbortSignal.timeout(LOGIN_MS)).catch(blameField)

  return { ...plain, ...connections, create, update, remove, check, certificate }
}
