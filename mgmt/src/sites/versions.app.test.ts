import { afterAll, beforeAll, expect, it } from 'vitest'
import { pairSites, type TestSite, testSite, untilConnected, untilStatus } from '../testing/sites.ts'
import { FIND_VMS, REPORT } from './operations.ts'

const LONG = { timeout: 120_000 }
const REMEDY = 'It runs version 0.1.0, which is too old for this site. Update it'
let hq: TestSite
let old: TestSite
let level = 3

beforeAll(async () => {
  hq = await testSite('hq')
  old = await testSite('old')
  const report = {
    version: '0.1.0',
    hostIds: [],
    endpoints: [],
    granted: { role: null, replicas: null },
    summary: null,
  }
  old.deps.features.sites.service.handle(REPORT, async () => ({ ...report, level }))
}, LONG.timeout)
afterAll(async () => void (await Promise.all([hq.close(), old.close()])))

it('does not pair with a site that only supports level 3', LONG, async () => {
  const { code } = (await old.api.send('POST', '/sites/actions/make-code', {})).json()
  const refusal = await hq.api.send('POST', '/sites', { address: `127.0.0.1:${old.port}`, code })
  expect(refusal.json().message).toContain(REMEDY)
  expect((await hq.api.get('/sites')).total).toBe(0)
  const [left] = (await old.api.get('/sites')).items
  expect(left.state.status).toBe('removed')
  await old.api.send('DELETE', `/sites/${left.id}`)
})

it('uses a link in neither direction until its site supports level 4', LONG, async () => {
  level = 4
  const siteId = await pairSites(hq, old)
  const find = ({ deps }: TestSite) => deps.features.sites.service.call(siteId, FIND_VMS, { search: 'web' })
  level = 3
  await untilStatus('unreachable', siteId, hq)
  expect((await hq.api.get(`/sites/${siteId}`)).state.problem).toContain(REMEDY)
  for (const site of [hq, old]) await expect(find(site)).rejects.toThrow(REMEDY)
  level = 4
  await untilConnected(siteId, hq)
  for (const site of [hq, old]) await find(site)
})
