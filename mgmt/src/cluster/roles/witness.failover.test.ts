import { expect, onTestFinished, test } from 'vitest'
import type { TestHost } from '../../testing/cluster.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'
import { memberStore } from '../membership/member.store.ts'

test('a witness that coordinates a failover gives the VM to the other host', { timeout: 120_000 }, async () => {
  const cluster = await clusterWithPool(['alpha', 'bravo', 'a-witness'])
  onTestFinished(cluster.close)
  const [, bravo, witness] = cluster.hosts as [TestHost, TestHost, TestHost]
  const members = memberStore(witness.deps.core.store)
  const { member, revision } = (await members.get(witness.id)) ?? expect.fail('it is a member')
  const { id, ...record } = member
  await members.put(id, { ...record, isWitness: true }, revision)
  await cluster.vm('busy', { hostId: cluster.hosts[0]?.id, start: true })
  const vmId = await cluster.vm('web', { hostId: bravo.id })
  await bravo.cutOff()

  const { failover } = witness.deps.features.vms.service
  expect(await failover.takeOver(vmId, bravo, { key: 'no-lease', revision: 0 })).toBe('alpha')
  await expect.poll(() => cluster.stateOf(vmId), SOON).toMatchObject({ hostName: 'alpha', power: 'running' })
})
