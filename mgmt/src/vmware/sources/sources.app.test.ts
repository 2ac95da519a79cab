import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { simEstate, simFingerprint } from './source.driver.sim.ts'
import { SourceError } from './source.errors.ts'

const address = 'sources.example.org'
const SOURCE = {
  name: 'main',
  address,
  fingerprint: simFingerprint(address),
  user: 'CORP\\ada',
  password: 'open-sesame',
}
const PATH = '/vmware-sources/main'
let host: TestApp
let api: ApiClient

beforeAll(async () => {
  host = await testApp()
  api = apiClient(host, await host.token('administrator'))
})
afterAll(() => host.close())

const refusedField = async (request: ReturnType<ApiClient['send']>) => (await request).json().details?.issues?.[0].path

it('saves no source that cannot log in, and names the field', async () => {
  for (const change of [{ password: 'wrong' }, { fingerprint: '0'.repeat(64) }, { address: 'a b' }, { user: ' ' }])
    expect([await refusedField(api.send('POST', '/vmware-sources', { ...SOURCE, ...change }))]).toEqual(
      Object.keys(change),
    )
  expect((await api.get('/vmware-sources')).items).toEqual([])
})

it('connects to an address from a browser, with the certificate that it has shown', async () => {
  const pasted = ' https://Sources.example.org/ui/#/login '
  const { fingerprint } = await api.get(`/vmware-certificate?address=${encodeURIComponent(pasted)}`)
  const created = await api.send('POST', '/vmware-sources', {
    ...SOURCE,
    address: pasted,
    fingerprint: fingerprint.toLowerCase(),
  })
  expect(created.json().config).toEqual({ address, fingerprint, user: SOURCE.user, hostAddresses: [] })
  expect((await api.get('/settings/secrets')).items).toContainEqual(
    expect.objectContaining({ type: 'vmware-password', usedBy: 'main' }),
  )
})

it('keeps the result of a check, also of a failed one, and has it in support bundles without the password', async () => {
  await api.completed(api.send('POST', `${PATH}/actions/check`))
  expect((await api.get(PATH)).state.lastCheck).toMatchObject({ status: 'passed', product: { type: 'vcenter' } })

  simEstate(address).before = () => Promise.reject(new SourceError('unavailable', 'It is down.'))
  const { taskId } = (await api.send('POST', `${PATH}/actions/check`)).json()
  expect(await api.get(`/tasks/${taskId}?wait=60`)).toMatchObject({
    status: 'failed',
    error: { message: `${address}: It is down.` },
  })
  expect((await api.send('PATCH', PATH, { name: 'main' })).json().state.lastCheck.status).toBe('failed')
  simEstate(address).before = undefined

  const bundled = JSON.stringify(await host.deps.features.vmware.supportData?.['vmware-sources']?.(''))
  expect(bundled).toContain('It is down.')
  expect(bundled).not.toContain(SOURCE.password)
})

it('sends the stored password to no other server', async () => {
  const other = { address: 'other.example.org', fingerprint: simFingerprint('other.example.org') }
  expect(await refusedField(api.send('PATCH', PATH, { address: other.address }))).toBe('fingerprint')
  expect(await refusedField(api.send('PATCH', PATH, other))).toBe('password')
  expect((await api.send('PATCH', PATH, { ...other, password: 'new' })).json()).toMatchObject({
    config: other,
    state: { lastCheck: null },
  })
})

it('is for administrators', async () => {
  const operator = apiClient(host, await host.token('operator'))
  for (const path of ['/vmware-sources', `/vmware-certificate?address=${address}`])
    expect((await operator.send('GET', path)).statusCode).toBe(403)
  expect((await api.send('DELETE', PATH)).statusCode).toBe(204)
})
