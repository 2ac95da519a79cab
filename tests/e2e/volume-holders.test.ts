import { randomUUID } from 'node:crypto'
import { dirname } from 'node:path'
import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { claimFiles } from '../../mgmt/src/storage/claims/claim-files.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
const list = async <T>(kind: string) => (await at.api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const post = async (path: string, body: object) => await taskDone(at.api, await at.api.post(`/api/v1/${path}`, body))

it('an administrator starts a VM whose disk another host holds, by typing the name of that host', async () => {
  await post('pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example:/srv/vms' } })
  const poolId = (await list<Pool>('pools')).find(({ name }) => name === 'nas')?.id
  await post('vms', { name: 'crm', disks: [{ sizeGiB: 1, poolId }] })
  const [{ id: volumeId, state } = expect.fail('there is no volume')] = await list<Volume>('volumes')
  const pool = claimFiles(dirname(dirname(state.files[0] ?? '')))
  const to = { volumeId, hostId: randomUUID(), hostName: 'bravo', clusterId: randomUUID(), generation: 0 }
  await pool.replace([{ volumeId, from: await pool.list(), to }])
  await expect(at.api.post('/api/v1/vms/crm/actions/start?dryRun=true')).rejects.toThrow('bravo holds')

  const { page } = at.visitor
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Actions for crm' }).click()
  await page.getByRole('menuitem', { name: /^Start/ }).click()
  await page.getByText('Take the disks of crm from bravo?').waitFor()
  await at.visitor.screenshot('a disk that another host holds')
  await page.getByRole('alertdialog').getByRole('textbox').fill('bravo')
  await page.getByRole('button', { name: 'Start anyway' }).click()
  await expect.poll(async () => (await list<Vm>('vms'))[0]?.state.power, { timeout: 30_000 }).toBe('running')
})
