import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { type EtcdClient, etcdClient } from '../../system/etcd/client.ts'
import { memberStatus } from '../../system/etcd/members.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { type LocalHost, startHost } from '../../testing/local-hosts.ts'
import { freeClusterPorts } from '../../testing/ports.ts'
import { ownEndpoint } from '../membership/member.addresses.ts'
import { memberStore } from '../membership/member.store.ts'
import { reconcileVoters } from './voters.ts'

const SOON = { timeout: 120_000, interval: 200 }
let directory: string
let client: EtcdClient
const hosts: LocalHost[] = []

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-failure-'))
  const program = join(await clusterTools(), 'etcd')
  for (const name of ['alpha', 'bravo', 'charlie']) {
    const own = join(directory, name)
    await mkdir(own)
    const ports = await freeClusterPorts()
    const host = await startHost({ id: newId(), name, directory: own, program, ports })
    const [first] = hosts
    await (first === undefined ? host.form() : host.enter(await first.admission()))
    hosts.push(host)
  }
  client = etcdClient(hosts[0]?.local.files)
}, 300_000)
afterAll(async () => {
  client.close()
  await Promise.all(hosts.map(host => host.close()))
  await rm(directory, { recursive: true })
}, 300_000)

const statusOf = ({ local, self }: LocalHost) => memberStatus(client, ownEndpoint({ id: local.hostId, ...self }))

/**
 * Runs one round on every host; returns the voters. `silent` has had no etcd that responds for a quarter of an hour.
 */
async function voters(silent?: LocalHost): Promise<string[]> {
  const silence = async () => new Map(silent === undefined ? [] : [[silent.local.hostId, 15 * 60_000]])
  for (const { local } of hosts) {
    const members = await memberStore(local.store).list()
    await reconcileVoters(local, client, members, {
      contactOf: () => ({ responds: true, since: null }),
      silence,
      unknownEndpoints: [],
    })
  }
  const [observer] = hosts.filter(host => host !== silent)
  const members = observer === undefined ? [] : await memberStore(observer.local.store).list()
  return members.flatMap(({ name, voter }) => (voter ? name : []))
}

test('a voter with damaged data is restarted when no other host can vote', async () => {
  await expect.poll(() => voters(), SOON).toHaveLength(3)
  const leads = await Promise.all(hosts.map(async host => (await statusOf(host)).isLeader))
  const failing = hosts[leads.indexOf(false)] ?? expect.fail('all are leaders')
  const { name } = failing.self
  await failing.local.voter.stop()
  await writeFile(join(directory, name, 'etcd/member/member/snap/db'), 'not what it was')

  await expect.poll(() => voters(failing), SOON).not.toContain(name)
  await expect.poll(() => voters(), SOON).toContain(name)
  expect(await statusOf(failing)).toMatchObject({ hasLeader: true, isLearner: false })
}, 400_000)
