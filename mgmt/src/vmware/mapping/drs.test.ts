import { afterAll, beforeAll, expect, it } from 'vitest'
import type { PlacementRule } from '../../cluster/affinity/affinity.schema.ts'
import { clusterWithPool } from '../../testing/cluster-with-pool.ts'
import { sourceVmOf } from '../inventory.rules.ts'
import { simEstate, simFingerprint } from '../sources/source.driver.sim.ts'

const address = 'vcenter.example.org'
let t: Awaited<ReturnType<typeof clusterWithPool>>
let sourceId: string

const apply = (choices = {}) => t.done(`/vmware-sources/${sourceId}/mapping/actions/apply`, choices)
const rules = async (): Promise<PlacementRule[]> => (await t.send('GET', '/cluster/placement-rules')).body.items
const arrived = async (ref: string, vmId: string) =>
  expect(await t.hosts[0]?.deps.features.vmware.service.mappings.arrived(sourceId, ref, vmId)).toEqual([])

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  const body = { name: 'old', address, fingerprint: simFingerprint(address), user: 'root', password: 'secret' }
  sourceId = (await t.send('POST', '/vmware-sources', body)).body.id
  await apply()
})
afterAll(() => t.close())

it('counts a shared pool once, and maps the datastores to it', async () => {
  expect((await t.send('GET', '/vmware-capacity')).body.pools).toHaveLength(3)
  const { datastores } = (await t.send('GET', '/vmware-sources/old/mapping')).body
  expect(datastores).toMatchObject(Array(3).fill({ status: 'mapped', choice: t.poolId }))
})

it('an affinity rule is created with its second VM, and keeps the changes of an administrator', async () => {
  const [first, second, third] = [await t.vm('web-1'), await t.vm('web-2'), await t.vm('web-3')]
  await arrived('vm-101', first)
  expect(await rules()).toEqual([])
  await Promise.all([arrived('vm-102', second), arrived('vm-102', second)])
  const [rule] = await rules()
  expect(rule).toMatchObject({ name: 'Separate web servers', config: { type: 'apart', vmIds: [first, second] } })

  await t.send('PATCH', `/cluster/placement-rules/${rule?.id}`, { name: 'Web', strength: 'must' }, { 'if-match': '*' })
  await apply()
  await arrived('vm-103', third)
  expect(await rules()).toMatchObject([{ name: 'Web', config: { strength: 'must', vmIds: [first, second, third] } }])
})

it('a host rule that is mapped late gets the VMs that are here already, and follows the choice of hosts', async () => {
  const { identity } = sourceVmOf(simEstate(address).vms.get('vm-106')?.facts ?? expect.fail('no VM'))
  const vmId = await t.vm('database', { biosUuid: identity.biosUuid, nics: [] })
  const { items } = (await t.send('GET', '/vmware-sources/old/vms?exactName=shop-db')).body
  expect(items).toMatchObject([{ status: 'imported', vmId }])
  for (const [index, name] of ['alpha', 'bravo'].entries()) {
    await apply({ keepRules: false })
    await apply({ keepRules: true, ruleHosts: { 'Licensed hosts': name } })
    const config = { type: 'hosts', strength: 'must', vmIds: [vmId], hostIds: [t.hosts[index]?.deps.core.hostId] }
    expect((await rules()).slice(1)).toMatchObject([{ config }])
  }
})
