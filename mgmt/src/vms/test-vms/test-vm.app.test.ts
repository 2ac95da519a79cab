import { randomUUID } from 'node:crypto'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { clusterWithPool } from '../../testing/cluster-with-pool.ts'
import { smallEstate } from '../../testing/waves.ts'
import { simEstate, simFingerprint } from '../../vmware/sources/source.driver.sim.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { forOneRun } from '../domain-xml/start.ts'
import type { VmSpec } from '../vm.driver.ts'

/** One guest goes from VMware to a cluster, into a backup, a standby and a plan, and is tested at each stop. */

let t: Awaited<ReturnType<typeof clusterWithPool>>
let api: ApiClient
let bootTest: string
const alpha = () => t.hosts[0] ?? expect.fail('the cluster has no host')
const driver = () => alpha().deps.features.vms.service.backups.context.driver
const done = (path: string, body?: object) => api.completed(api.send('POST', path, body))
const vmCount = async () => (await api.get('/vms')).items.length

async function post(path: string, body?: object) {
  const response = await api.send('POST', path, body)
  expect(response.statusCode, response.body).toBeLessThan(300)
}

async function createWave(name: string, settings: object = {}) {
  await post('/import-waves', { name, vmwareSourceId: 'vc', vms: [name], ...settings })
  return `/import-waves/${name}/actions`
}

/** The domain that `start` has defined last, without its identity, disks and networks. */
async function domainOf(start: () => Promise<unknown>): Promise<{ xml: string; nics: VmSpec['nics'] }> {
  using define = vi.spyOn(driver(), 'define')
  await start()
  const [spec] = define.mock.lastCall ?? expect.fail('nothing was defined')
  const { biosUuid: _, serialNumber: _serial, ...config } = spec.config
  const xml = forOneRun(buildDomain({ ...spec, config, name: 'vm', disks: [], nics: [], layout: undefined }))
  return { xml: xml.replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'ID'), nics: spec.nics }
}

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  api = apiClient(alpha(), await alpha().token('administrator'))
  const address = `${randomUUID()}.example`
  simEstate(address, smallEstate(2))
  await post('/vmware-sources', {
    name: 'vc',
    address,
    fingerprint: simFingerprint(address),
    user: 'import',
    password: 'secret',
  })
  await done('/vmware-sources/vc/mapping/actions/apply', {})
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  await done('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => t.close())

it('gives all four kinds of test VM the machine of the real start', async () => {
  const wave = await createWave('app-0', { method: 'warm' })
  await done(`${wave}/copy`, {})
  const ofWave = await domainOf(() => done(`${wave}/test`, { bootSeconds: 1 }))
  const real = await domainOf(() => done(`${wave}/cut-over`, {}))
  expect(real.xml).toContain('EPYC')

  const sourceVmId = await api.idOf('/vms', 'app-0')
  await done('/vms/app-0/actions/back-up', { backupTargetId: 'vault' })
  bootTest = `/backup-targets/vault/backups/${(await api.get('/backups')).items[0].id}/actions/boot-test`
  const ofBackup = await domainOf(() => done(bootTest, {}))

  await post('/standby-vms', { name: 'spare', backupTargetId: 'vault', sourceVmId })
  const standby = async () => (await api.get('/standby-vms/spare')).state
  await expect.poll(standby).toMatchObject({ backupTime: expect.any(String), taskId: null })
  const ofStandby = await domainOf(async () => {
    await post('/standby-vms/spare/actions/test', {})
    await expect.poll(standby).toMatchObject({ lastTest: { status: 'passed' } })
    await done('/standby-vms/spare/actions/end-test')
  })

  await post('/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['spare'] }] })
  const ofPlan = await domainOf(async () => {
    await post('/recovery-plans/shop/actions/test', { minutes: 5 })
    await expect
      .poll(() => api.get('/recovery-plans/shop'))
      .toMatchObject({ state: { lastRun: { status: 'testing' } } })
    await post('/recovery-plans/shop/actions/end-test')
  })

  for (const { xml } of [ofWave, ofBackup, ofStandby, ofPlan]) expect(xml).toBe(real.xml)
  for (const { nics } of [ofBackup, ofStandby]) expect(nics).toEqual([])
  for (const { nics } of [ofWave, ofPlan])
    expect(nics).toMatchObject([{ mac: real.nics[0]?.mac, bridge: expect.stringMatching(/^lqt/) }])
  await expect.poll(vmCount).toBe(1)
})

it('does not give the last memory to two tests of different kinds', async () => {
  vi.spyOn(driver(), 'hostMemory').mockResolvedValue({ totalMiB: 4096, availableMiB: 128 + 512 })
  // Neither guest has touched its memory yet.
  vi.spyOn(driver(), 'samples').mockResolvedValue([])
  await post('/standby-vms/spare/actions/test', {})
  expect((await api.send('POST', bootTest, {})).json().message).toContain('of free memory')
  await done('/standby-vms/spare/actions/end-test')
  await done(bootTest, {})
})

it('does not migrate a VM that still reads from VMware, so that its cutover can finish', async () => {
  const [pulling, pulled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  vi.spyOn(driver().backups, 'pull').mockImplementation(() => {
    pulling.resolve()
    return pulled.promise
  })
  const cutover = done(`${await createWave('app-1', { method: 'instant' })}/cut-over`, {})
  await Promise.race([pulling.promise, cutover])
  const response = await api.send('POST', '/vms/app-1/actions/migrate', { hostId: t.hosts[1]?.id, shutDown: true })
  pulled.resolve()
  expect([response.statusCode, response.json().message]).toEqual([409, expect.stringContaining('still being copied')])
  await cutover
})
