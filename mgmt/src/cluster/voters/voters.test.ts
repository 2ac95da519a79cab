import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { z } from 'zod'
import { newId } from '../../core/lib/id.ts'
import { voterChanges } from '../../core/store/replicated/voters.ts'
import { type EtcdClient, etcdClient } from '../../system/etcd/client.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { type LocalHost, startHost } from '../../testing/local-hosts.ts'
import { freeClusterPorts } from '../../testing/ports.ts'
import { ownEndpoint, peerOfMember } from '../membership/member.addresses.ts'
import { memberStore } from '../membership/member.store.ts'
import { readMembership } from '../membership/membership.ts'
import { reconcileVoters } from './voters.ts'

const SOON = { timeout: 120_000, interval: 200 }
let directory: string
let client: EtcdClient
let alpha: LocalHost
let bravo: LocalHost

async function host(name: string): Promise<LocalHost> {
  const own = join(directory, name)
  await mkdir(own)
  const program = join(await clusterTools(), 'etcd')
  return await startHost({ id: newId(), name, directory: own, program, ports: await freeClusterPorts() })
}
const AROUND = {
  contactOf: () => ({ responds: true, since: null }),
  silence: async () => new Map(),
  unknownEndpoints: [],
}
const reconcile = async ({ local }: LocalHost) =>
  await reconcileVoters(local, client, await memberStore(local.store).list(), AROUND)

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-voters-'))
  alpha = await host('alpha')
  bravo = await host('bravo')
  await alpha.form()
  await bravo.enter(await alpha.admission())
  client = etcdClient(alpha.local.files)
}, 300_000)
afterAll(async () => {
  client.close()
  await Promise.all([alpha.close(), bravo.close()])
  await rm(directory, { recursive: true })
}, 300_000)

test('a host votes that was removed and added again before it noticed, and leads before its record contains that', async () => {
  const endpoint = ownEndpoint({ id: alpha.local.hostId, ...alpha.self })
  const peers = (await memberStore(alpha.local.store).list()).map(peerOfMember)
  const changes = voterChanges(client, endpoint, peers)
  const { hostId } = bravo.local
  const listed = async () => (await changes.list()).find(each => each.hostId === hostId)

  await changes.take({ do: 'add', hostId })
  await reconcile(bravo)
  await expect.poll(async () => (await listed())?.isStarted, SOON).toBe(true)
  await changes.take({ do: 'remove', hostId })
  // Numbers contain the time in seconds, and are unique.
  await expect.poll(() => changes.take({ do: 'add', hostId }).then(() => true, String), SOON).toBe(true)
  const promote = async () => {
    await reconcile(bravo)
    await changes.take({ do: 'promote', hostId }).catch(() => {})
    return (await listed())?.isLearner
  }
  await expect.poll(promote, SOON).toBe(false)

  // Of two hosts one votes: bravo, which leads now. This could not be recorded before alpha's member of etcd ended, so
  // all records still name alpha as the voter.
  const targetID = (await listed())?.id
  await client.call(endpoint, 'maintenance/transfer-leadership', { targetID }, z.unknown())
  const others = voterChanges(client, ownEndpoint({ id: hostId, ...bravo.self }), peers)
  await expect
    .poll(() => others.take({ do: 'remove', hostId: alpha.local.hostId }).then(() => true, String), SOON)
    .toBe(true)
  const voters = async () => {
    for (const each of [alpha, bravo]) await reconcile(each).catch(() => {})
    const known = await Promise.all([alpha, bravo].map(({ local }) => memberStore(local.store).list()))
    return known.map(members => members.filter(({ voter }) => voter).map(({ name }) => name))
  }
  await expect.poll(voters, SOON).toEqual([['bravo'], ['bravo']])
  // After a restart, each would have to find it without its copy.
  for (const { local } of [alpha, bravo])
    expect((await readMembership(local.files))?.endpoints.map(each => each.hostId)).toEqual([hostId])

  // If all hosts that alpha knows had left, it would find one that it does not know.
  const known = (await memberStore(alpha.local.store).list()).filter(({ id }) => id !== hostId)
  const unknownEndpoint = { hostId, url: `https://127.0.0.1:${bravo.self.ports.store}` }
  await reconcileVoters(alpha.local, client, known, { ...AROUND, unknownEndpoints: [unknownEndpoint] })
  expect(alpha.local.current?.membership.endpoints).toEqual([unknownEndpoint])
  expect(await alpha.local.store.commit([])).toMatchObject({ ok: true })
}, 400_000)
