import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { memberKey } from './member.store.ts'
import { membershipFiles, readMembership } from './membership.ts'
import { removeRecordsOf } from './removing.ts'

/** A host that belonged to a cluster when it was switched off. */

let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost
const startBravo = (more: Parameters<typeof simulatedHost>[1] = {}) =>
  simulatedHost('bravo', { directory: join(directory, 'bravo'), ...more })

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-returning-'))
  alpha = await simulatedHost('alpha', { directory: join(directory, 'alpha') })
  bravo = await startBravo()
  const made = await bravo.run('POST', '/vms', { name: 'mail', memoryMiB: 512 })
  expect(made.error).toBeNull()
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
}, 60_000)

const SOON = { timeout: 120_000 }
const vmNames = () => bravo.deps.features.vms.service.list().map(({ name }) => name)

test('a host whose copy of the cluster is damaged gets a new one', async () => {
  await bravo.close()
  const files = membershipFiles(bravo.deps.config.stateDir)
  const { generation } = (await readMembership(files)) ?? { generation: 0 }
  await writeFile(files.copy(generation), 'not what it was')
  bravo = await startBravo({ port: bravo.deps.config.listen.port })
  expect(vmNames()).toEqual(['mail'])
  await expect.poll(async () => (await bravo.cluster()).members.length, SOON).toBe(2)
}, 300_000)

test('a host that was removed in the meantime starts on its own, with its VMs', async () => {
  const { id } = bravo
  const { port } = bravo.deps.config.listen
  await bravo.close()
  await removeRecordsOf(alpha.deps.core.store, id)
  bravo = await startBravo({ port })
  await expect.poll(async () => (await bravo.cluster()).id, SOON).toBeNull()
  await expect.poll(vmNames, SOON).toEqual(['mail'])
}, 300_000)

test('a host whose membership file cannot be read continues alone, and reports it', async () => {
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  // Its own store follows.
  await expect.poll(() => bravo.deps.core.store.get(memberKey(bravo.id)), SOON).toBeDefined()
  await bravo.close()
  await writeFile(membershipFiles(bravo.deps.config.stateDir).membership, '{ "format": 1,')
  bravo = await startBravo({ port: bravo.deps.config.listen.port })
  expect(vmNames()).toEqual(['mail'])
  expect(await bravo.cluster()).toMatchObject({ id: null, notice: expect.stringMatching(/damaged/) })
}, 300_000)
