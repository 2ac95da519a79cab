import { afterAll, beforeAll, expect, it } from 'vitest'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { NvmeSubsystem } from './nvme.schema.ts'

const nqn = 'nqn.2026-12.com.example:flash'
const FLASH = '/nvme-subsystems/flash'
let alpha: SimulatedHost
let bravo: SimulatedHost
const connections = async () => ((await alpha.api('GET', FLASH)).body as NvmeSubsystem).state.hosts
const onBoth = (connection: object) => ['alpha', 'bravo'].map(hostName => ({ hostName, ...connection }))

beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
})
afterAll(async () => {
  await bravo.close()
  await alpha.close()
})

it.each([
  [{ nqn: `${nqn},hostnqn=other` }, 'without spaces and commas'],
  [{ nqn: 'nqn.2014-08.org.nvmexpress.discovery' }, 'not of the discovery service'],
  [{ portals: ['san.example'] }, 'not a host name'],
  [{ portals: ['192.0.2.1:0'] }, 'a port from 1'],
])('refuses %j', async (fields, reason) => {
  const response = await alpha.api('POST', '/nvme-subsystems', { name: 'bad', nqn, portals: ['192.0.2.1'], ...fields })
  expect(response.status).toBe(400)
  expect(JSON.stringify(response.body)).toContain(reason)
})

it('normalises portals, and adds a subsystem only once', async () => {
  const body = { nqn: ` ${nqn}\n`, portals: [' 192.0.2.10', 'tcp://192.0.2.10:4420', '2001:DB8:0::1'] }
  expect((await bravo.api('POST', '/nvme-subsystems', { name: 'flash', ...body })).body).toMatchObject({
    config: { nqn, portals: ['192.0.2.10:4420', '[2001:db8::1]:4420'] },
  })
  expect((await bravo.api('POST', '/nvme-subsystems', { name: 'again', ...body })).status).toBe(400)
})

it('connects all hosts to the subsystem of a host that joins', async () => {
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  await expect.poll(connections).toMatchObject(onBoth({ status: 'connected', disks: ['/dev/nvme4n1'] }))
})

it('keeps a disk with a pool, when the subsystem is deleted or gets a wrong portal', async () => {
  const source = { type: 'shared-disk', disk: 'nvme-eui.0000000000000001' }
  expect(await alpha.run('POST', '/pools', { name: 'fast', source })).toMatchObject({ error: null })
  await bravo.caughtUp()
  expect((await bravo.api('DELETE', FLASH)).body).toMatchObject({
    code: 'in_use',
    message: expect.stringContaining('"fast"'),
  })
  await alpha.api('PATCH', FLASH, { portals: ['192.0.2.10:1'] })
  const problem = expect.stringContaining('192.0.2.10:1 is not responding')
  await expect.poll(connections).toMatchObject(onBoth({ status: 'disconnected', problem, disks: ['/dev/nvme4n1'] }))
})

it('disconnects once the pool is gone', async () => {
  expect(await alpha.run('DELETE', '/pools/fast')).toMatchObject({ error: null })
  await alpha.api('PATCH', FLASH, { portals: ['192.0.2.10:2'] })
  await expect.poll(connections).toMatchObject(onBoth({ disks: [] }))
  expect((await alpha.api('DELETE', FLASH)).status).toBe(204)
})
