import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { VmRecoveryPreview } from './recovery.schema.ts'

const SOON = { timeout: 60_000, interval: 100 }
const poolsOf = ({ deps }: SimulatedHost) => join(deps.config.poolDir, 'pools')

test('the removal of a failed host keeps its VMs on shared storage, and asks about the others', async () => {
  // It outlasts its host, because simulated files are known by their paths there.
  const directory = await mkdtemp(join(tmpdir(), 'lqx-removal-'))
  const [alpha, bravo] = [await simulatedHost('alpha'), await simulatedHost('bravo', { directory })]
  onTestFinished(async () => {
    await alpha.close()
    await rm(directory, { recursive: true })
  })
  const get = async <T>(path: string, host = alpha) => (await host.api('GET', path)).body as T
  const done = async (host: SimulatedHost, path: string, body?: object) =>
    expect(await host.run('POST', path, body)).toMatchObject({ error: null })
  await mkdir(poolsOf(alpha), { recursive: true })
  await rm(poolsOf(bravo), { recursive: true, force: true })
  await symlink(poolsOf(alpha), poolsOf(bravo))
  await done(alpha, '/cluster/members', accessTo(bravo))
  await done(alpha, '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' } })
  await expect.poll(async () => (await get<Pool>('/pools/nas', bravo)).state?.status, SOON).toBe('online')

  const vm = { hostId: bravo.id, memoryMiB: 256, nics: [], protected: true }
  await done(bravo, '/vms', { ...vm, name: 'erp', tpm: true, disks: [{ sizeGiB: 1, poolId: 'nas' }], start: true })
  await done(bravo, '/vms/erp/snapshots', { name: 'before' })
  await done(bravo, '/vms', { ...vm, name: 'local', disks: [{ sizeGiB: 1 }] })
  await alpha.caughtUp()
  await bravo.close()
  const member = `/cluster/members/${bravo.id}`
  await expect.poll(async () => (await get<VmRecoveryPreview>(`${member}/vm-recovery`)).problem, SOON).toBeNull()

  const [gone, confirmed] = [`${member}/actions/declare-gone`, { confirmName: 'bravo' }]
  expect((await alpha.api('POST', gone, confirmed)).body).toMatchObject({
    code: 'would_lose',
    details: { losses: [{ kind: 'data', message: expect.stringContaining('The protected VM "local"') }] },
  })
  await done(alpha, `${gone}?acceptLoss=data`, confirmed)
  const kept = { name: 'erp', config: { tpm: true }, state: { hostId: alpha.id, power: 'off', problem: null } }
  await expect.poll(() => get<{ items: Vm[] }>('/vms'), SOON).toMatchObject({ items: [kept] })
  expect(await get('/vms/erp/snapshots')).toMatchObject({ items: [{ name: 'before' }] })
  await done(alpha, '/vms/erp/actions/start')
}, 300_000)
