import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { accessTo, type SimulatedHost, simulatedHost } from '../testing/simulated-hosts.ts'

/** Starting members of etcd takes long on a busy computer, one after another. */
const SOON = { timeout: 120_000, interval: 100 }
const NAMES = ['alpha', 'bravo', 'charlie'] as const
type Name = (typeof NAMES)[number]
const hosts = new Map<Name, SimulatedHost>()
let directory: string

const get = (name: Name): SimulatedHost => {
  const host = hosts.get(name)
  if (host === undefined) throw new Error(`${name} is off`)
  return host
}
async function start(name: Name, port?: number): Promise<void> {
  hosts.set(name, await simulatedHost(name, { directory: join(directory, name), ...(port && { port }) }))
}
async function turnOff(name: Name): Promise<number> {
  const host = get(name)
  hosts.delete(name)
  await host.close()
  return host.deps.config.listen.port
}
const createVm = async (name: Name, vm: string) => {
  const task = await get(name).run('POST', '/vms', { name: vm, hostId: get(name).id, memoryMiB: 512 })
  expect(task.error).toBeNull()
}
const vmsOf = async (name: Name) => {
  const { entries } = await get(name).deps.core.store.list('/limiquantix/v1/names/vms/')
  return entries.map(({ key }) => key.split('/').at(-1))
}
const voters = async () => (await get('bravo').cluster()).members.filter(({ voter }) => voter)

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-recovery-'))
  for (const name of NAMES) await start(name)
  for (const name of NAMES) await createVm(name, `on-${name}`)
  for (const name of ['bravo', 'charlie'] as const)
    expect(await get('alpha').run('POST', '/cluster/members', accessTo(get(name)))).toMatchObject({ error: null })
  await vi.waitFor(async () => expect(await voters()).toHaveLength(3), SOON)
}, 400_000)
afterAll(async () => {
  for (const name of hosts.keys()) await turnOff(name)
  await rm(directory, { recursive: true })
}, 400_000)

test('without the majority, one host continues with the shared records, and the others follow when they return', async () => {
  await createVm('charlie', 'last')
  const ports = { alpha: await turnOff('alpha'), bravo: await turnOff('bravo') }
  const charlie = get('charlie')
  await vi.waitFor(async () => expect((await charlie.cluster()).readOnlyReason).toMatch(/majority/), SOON)
  expect(await vmsOf('charlie')).toHaveLength(4)
  expect((await charlie.api('GET', '/vms')).status).toBe(200)
  expect((await charlie.api('PATCH', '/cluster', { name: 'rack-1' })).status).toBe(503)

  const wrong = await charlie.api('POST', '/cluster/actions/continue-alone', { confirmName: 'other' })
  expect(wrong.status).toBe(400)
  const task = await charlie.run('POST', '/cluster/actions/continue-alone', { confirmName: 'cluster' })
  expect(task.error).toBeNull()
  await createVm('charlie', 'goes-on')

  // Together they are a majority of the former voters, and follow nevertheless.
  await Promise.all([start('alpha', ports.alpha), start('bravo', ports.bravo)])
  for (const name of ['alpha', 'bravo'] as const)
    await vi.waitFor(async () => expect(await vmsOf(name)).toContain('goes-on'), SOON)
  // Of two voters, none may fail.
  await vi.waitFor(async () => expect(await voters()).toHaveLength(3), SOON)
  ports.alpha = await turnOff('alpha')
  await createVm('bravo', 'back')
  // Each host reads from its own copy, which follows a moment later.
  await vi.waitFor(async () => expect(await vmsOf('charlie')).toContain('back'), SOON)

  // A host that was removed returns after all: it is on its own, with its VMs.
  const alpha = async () => (await charlie.cluster()).members.find(({ name }) => name === 'alpha')
  await vi.waitFor(async () => expect(await alpha()).toMatchObject({ status: 'unreachable' }), SOON)
  const gone = await charlie.run(
    'POST',
    `/cluster/members/${(await alpha())?.id}/actions/declare-gone?acceptLoss=data`,
    {
      confirmName: 'alpha',
      recoverVms: false,
    },
  )
  expect(gone.log.map(({ message }) => message)).toContain('These VMs were on it: on-alpha')
  await vi.waitFor(async () => expect(await vmsOf('bravo')).not.toContain('on-alpha'), SOON)
  await start('alpha', ports.alpha)
  await vi.waitFor(async () => expect((await get('alpha').cluster()).id).toBeNull(), SOON)
  expect(await vmsOf('alpha')).toEqual(['on-alpha'])
}, 400_000)
