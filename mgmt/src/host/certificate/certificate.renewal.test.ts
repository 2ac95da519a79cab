import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { testWorkers } from '../../testing/core.ts'
import type { ChangePort } from '../changes/change.port.ts'
import { certificateRenewal } from './certificate.renewal.ts'
import { createCertificateService } from './certificate.service.ts'
import { certificateStore } from './certificate.ts'

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-']
/**
 * A key and a certificate as the host creates them, valid for this number of days; for an existing key, the certificate
 * alone.
 */
const selfSigned = (days: number, organisation = 'LimiQuantix', keyFile?: string) =>
  execFileSync(
    'openssl',
    [
      ...['req', '-x509', ...(keyFile === undefined ? NEW_KEY : ['-key', keyFile])],
      ...['-subj', `/O=${organisation}/CN=host`, '-days', String(days)],
    ],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] },
  )

const log = pino({ level: 'silent' })
let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-renewal-'))
})
afterEach(() => rm(directory, { recursive: true }))

/** A service with this pair, which regularly checks its expiry. */
async function setUp(pem: string, requireNone: ChangePort['requireNone'] = () => {}) {
  const signer = { selfSigned: async ({ keyFile }: { keyFile?: string }) => selfSigned(825, undefined, keyFile) }
  const store = certificateStore({ directory, signer, hostName: () => 'host', fullNames: async () => [], log })
  // The first one exists already: load() would replace one that expires soon.
  await store.stage(pem, 'FIRST')
  await store.makePermanent('FIRST')
  const shown: string[] = []
  store.onChange(({ cert }) => shown.push(cert))
  const changes: ChangePort = { requireNone, propose: () => Promise.reject(new Error('nobody is to be asked')) }
  const service = createCertificateService(store, changes, 'host-1')
  const checks = vi.spyOn(service, 'renewInTime')
  const renewal = certificateRenewal(service, { workers: testWorkers() }, { checkMs: 10, retryMs: 10 })
  await renewal.start()
  const twoChecks = () => vi.waitFor(() => expect(checks.mock.calls.length).toBeGreaterThan(2), 30_000)
  return { store, shown, renewal, twoChecks }
}

describe('the certificate of a service that runs for long', () => {
  it('is replaced before it expires, permanently and for new connections, and keeps its key', async () => {
    const first = selfSigned(29)
    const { store, shown, renewal, twoChecks } = await setUp(first)
    await twoChecks()
    await renewal.close()
    expect(shown).toHaveLength(1)
    const keyOf = (pem = '') => new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'pem' })
    expect(keyOf(shown[0])).toBe(keyOf(first))
    expect(await readFile(join(directory, 'server.pem'), 'utf8')).toContain(shown[0]?.trim())
    expect(store.isDue()).toBe(false)
  })

  it.each([
    ['lasts long enough', selfSigned(31)],
    ['another tool created', selfSigned(2, 'Somebody')],
  ])('stays when it is one that %s', async (_, pem) => {
    const { shown, renewal, twoChecks } = await setUp(pem)
    await twoChecks()
    await renewal.close()
    expect(shown).toEqual([])
  })

  it('is not replaced during a pending change', async () => {
    let onTrial = true
    const { shown, renewal, twoChecks } = await setUp(selfSigned(2), () => {
      if (onTrial) throw new ApiError('illegal_state', 'a change waits')
    })
    await twoChecks()
    expect(shown).toEqual([])
    onTrial = false
    await vi.waitFor(() => expect(shown).toHaveLength(1), 30_000)
    await renewal.close()
  })
})
