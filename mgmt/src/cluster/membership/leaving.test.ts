import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { HostDisks } from '../../storage/disks/disk.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'

const SOON = { timeout: 120_000, interval: 100 }
let alpha: SimulatedHost
let bravo: SimulatedHost
beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
}, 300_000)
afterAll(async () => {
  await Promise.all([alpha, bravo].map(host => host.close()))
}, 300_000)

test('a host with disks of a Ceph pool stays in the cluster while there are others', async () => {
  const { items } = HostDisks.parse((await alpha.api('GET', `/hosts/${alpha.id}/disks`)).body)
  const disks = items.filter(({ serial }) => ['DATA1', 'DATA2'].includes(serial)).map(({ id }) => id)
  const pool = await alpha.run('POST', '/pools', { name: 'safe', source: { type: 'ceph', disks, copies: 2 } })
  expect(pool.error).toBeNull()
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })

  const refused = await alpha.api('DELETE', `/cluster/members/${alpha.id}`)
  expect(refused).toMatchObject({
    status: 409,
    body: {
      code: 'illegal_state',
      message: expect.stringMatching(/^alpha cannot leave the cluster. The pool "safe" has data on its disks\./),
    },
  })
  expect(await bravo.run('DELETE', `/cluster/members/${bravo.id}`)).toMatchObject({ error: null })
  await vi.waitFor(async () => expect((await alpha.cluster()).members).toHaveLength(1), SOON)
  expect(await alpha.run('DELETE', `/cluster/members/${alpha.id}`)).toMatchObject({ error: null })
}, 300_000)
