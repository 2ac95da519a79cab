import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { etcdClient } from '../../system/etcd/client.ts'
import { testWorkers } from '../../testing/core.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { type LocalHost, startHost } from '../../testing/local-hosts.ts'
import { freeClusterPorts } from '../../testing/ports.ts'
import { continueAlone, formCluster } from './forming.ts'
import { localActions } from './local-actions.ts'
import type { LocalMember } from './local-member.ts'
import { memberStore } from './member.store.ts'
import { readMembership } from './membership.ts'
import { removeRecordsOf } from './removing.ts'
import { followSuccessor } from './returning.ts'
import { successorSearch } from './successor-search.ts'

let directory: string
const opened: LocalHost[] = []

async function host(name: string, change?: Parameters<typeof startHost>[1]): Promise<LocalHost> {
  const own = join(directory, name)
  await mkdir(own)
  const program = join(await clusterTools(), 'etcd')
  const ports = await freeClusterPorts()
  const made = await startHost({ id: newId(), name, directory: own, program, ports }, change)
  opened.push(made)
  return made
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-members-'))
})
afterAll(async () => {
  for (const each of opened) await each.close()
  await rm(directory, { recursive: true })
})

test('a host joins a cluster that others continued after it had admitted this one', async () => {
  const [alpha, bravo] = [await host('first'), await host('second')]
  await alpha.form()
  const admission = await alpha.admission()
  await continueAlone(alpha.local, alpha.self)
  await alpha.createVm('web')
  await bravo.enter(admission)
  expect(await bravo.vmNames()).toEqual(['web'])
  const generation = alpha.local.current?.membership.generation
  expect(generation).toBeGreaterThan(admission.generation)
  expect(await readMembership(bravo.local.files)).toMatchObject({ generation })
}, 300_000)

test('a host forms a cluster, another joins with its VMs, and leaves with them', async () => {
  const [alpha, bravo] = [await host('alpha'), await host('bravo')]
  const web = await alpha.createVm('web')
  await bravo.createVm('web')
  await bravo.createVm('mail')

  await alpha.form()
  const same = await alpha.vms.require(web.id)
  expect(same.name).toBe('web')
  expect(same.revision).toBeGreaterThan(web.revision)

  expect(await bravo.enter(await alpha.admission())).toEqual([
    'The VM "web" is renamed to "web-bravo", because its name is in use.',
  ])
  expect(await bravo.vmNames()).toEqual(['mail', 'web', 'web-bravo'])
  await alpha.createVm('db')
  expect(await alpha.vmNames()).toEqual(['db', 'mail', 'web', 'web-bravo'])
  expect((await memberStore(bravo.local.store).list()).map(({ state }) => state)).toEqual(['active', 'active'])

  let hasLeft = false
  const check = async () => {
    // Operations on its VMs in the meantime still find them.
    for (; !hasLeft; await nextTurn())
      expect(await bravo.vmNames()).toEqual(expect.arrayContaining(['mail', 'web-bravo']))
  }
  await Promise.all([
    check(),
    bravo.leave().finally(() => {
      hasLeft = true
    }),
  ])
  expect(await bravo.vmNames()).toEqual(['mail', 'web-bravo'])
  expect(await readMembership(bravo.local.files)).toBeUndefined()
  expect((await readdir(join(directory, 'bravo'))).filter(file => !file.startsWith('state.db'))).toEqual([])
  await bravo.createVm('alone')
  await alpha.createVm('more')
  expect(await alpha.vmNames()).toEqual(['db', 'more', 'web'])

  await bravo.enter(await alpha.admission())
  expect(await bravo.vmNames()).toEqual(['alone', 'db', 'mail', 'more', 'web', 'web-bravo'])

  // The only voter is lost.
  await alpha.local.voter.stop()
  await continueAlone(bravo.local, bravo.self)
  await bravo.createVm('goes-on')
  expect(await bravo.vmNames()).toContain('goes-on')
  expect(bravo.local.current?.membership.generation).toBeGreaterThan(1)
}, 300_000)

/** The same host, with another way of opening copies of clusters. */
const opening = (local: LocalMember, openCopy: LocalMember['openCopy']): LocalMember =>
  Object.create(local, { openCopy: { value: openCopy } })

test('a host that is removed while it joins stays alone, and can be added again', async () => {
  const alpha = await host('removes')
  await alpha.form()
  let isRemoved = false
  const bravo = await host('joins', local =>
    opening(local, membership => {
      const copy = local.openCopy(membership)
      const { commit } = copy
      copy.commit = async (operations, conditions) => {
        const result = await commit(operations, conditions)
        if (isRemoved || operations.every(({ op }) => op === 'delete')) return result
        isRemoved = true
        await removeRecordsOf(alpha.local.store, local.hostId)
        await copy.synced(AbortSignal.timeout(60_000))
        return result
      }
      return copy
    }),
  )
  await bravo.createVm('mail')
  const admission = await alpha.admission()
  await expect(bravo.enter(admission)).rejects.toThrow(/was removed from the cluster/)
  expect(await readMembership(bravo.local.files)).toBeUndefined()
  await bravo.createVm('web')
  expect(await bravo.vmNames()).toEqual(['mail', 'web'])
  await bravo.enter(admission)
  await alpha.local.current?.store.synced(AbortSignal.timeout(60_000))
  expect(await alpha.vmNames()).toEqual(['mail', 'web'])
}, 300_000)

test('a host that was interrupted while it continued a cluster finds it in its own member of etcd', async () => {
  const alpha = await host('stops')
  await alpha.form()
  await alpha.createVm('web')
  const { local, self } = alpha
  const stops = opening(local, () => {
    throw new Error('the service ends')
  })
  await expect(continueAlone(stops, self)).rejects.toThrow('the service ends')
  await expect.poll(() => local.writable()).not.toBe(true)

  const client = etcdClient(local.files)
  const members = await memberStore(local.store).list()
  const found = await successorSearch(local, client, { ask: async () => false }).amongAll(members)
  client.close()
  if (found === undefined) throw new Error('it finds nothing')
  await followSuccessor(local, self.name, found)
  await alpha.createVm('goes-on')
  expect(await alpha.vmNames()).toEqual(['goes-on', 'web'])
}, 300_000)

test('a host that was switched off just after it became a voter resumes its role', async () => {
  const { local, self, createVm, vmNames } = await host('votes')
  await formCluster(local, self)
  const members = memberStore(local.store)
  const found = await members.get(local.hostId)
  if (found === undefined) throw new Error('it is no member')
  const { id: _, ...record } = found.member
  expect(await members.put(local.hostId, { ...record, voter: false }, found.revision)).toBe(true)
  await local.voter.stop()
  const actions = localActions(
    local,
    () => self,
    async () => {},
    testWorkers(),
  )
  await actions.resume(await members.list())
  await createVm('web')
  expect(await vmNames()).toEqual(['web'])
  await actions.close()
}, 300_000)
