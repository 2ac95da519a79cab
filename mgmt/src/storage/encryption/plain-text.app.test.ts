import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Customer, type Provider, provider } from '../../testing/customers.ts'

/** The data of an encrypted pool that stores only volumes, beside unencrypted local storage. */

let t: Provider
let admin: Customer
let poolId: string
let volumeId: string

beforeAll(async () => {
  t = await provider()
  admin = t.admin
  const source = { type: 'lvm-thin', disks: ['ata-Simulated_SSD_DATA1'], encrypted: true }
  poolId = await admin.run('/pools', { name: 'vault', source, passphrase: 'open sesame at night' })
  const { config } = await admin.createVm({ name: 'hr', disks: [{ sizeGiB: 1, poolId }] })
  volumeId = config.disks[0]?.volumeId ?? ''
})
afterAll(() => t.host.close())

const lossOf = async (path: string, body?: object) => (await admin.send('POST', path, body)).json().details?.losses

test('an OVA has a key of its own, and the export of a volume has to accept plain text', async () => {
  await admin.run('/vms/hr/actions/export')
  const path = `/volumes/${volumeId}/actions/export`
  expect(await lossOf(path)).toMatchObject([{ kind: 'encryption' }])
  await admin.run(`${path}?acceptLoss=encryption`)
})

test('its memory is only saved when the request accepts that, and never by a revert', async () => {
  await admin.run('/vms/hr/actions/start')
  const warm = { name: 'warm', memory: true }
  expect(await lossOf('/vms/hr/snapshots', warm)).toMatchObject([{ kind: 'encryption' }])
  await admin.run('/vms/hr/snapshots?acceptLoss=encryption', warm)
  await admin.run('/vms/hr/snapshots/warm/actions/revert', {})
  expect((await admin.get('/vms/hr/snapshots')).items).toMatchObject([
    { config: { memory: true } },
    { config: { memory: false } },
  ])
})

test('a VM with a disk outside the pool has an alert until that is moved', async () => {
  await admin.createVm({ name: 'mixed', disks: [{ sizeGiB: 1 }, { sizeGiB: 1, poolId }] })
  const alerts = async () =>
    (await admin.get('/alerts?present=true')).items.filter(({ title }: { title: string }) => /Only some/.test(title))
  await expect.poll(alerts).toMatchObject([
    {
      title: 'Only some disks of mixed are encrypted',
      message: expect.stringContaining('Move "mixed-disk-1" to the pool "vault".'),
    },
  ])
  await admin.run('/vms/mixed/actions/move-disks', { poolId })
  await expect.poll(alerts).toEqual([])
})
