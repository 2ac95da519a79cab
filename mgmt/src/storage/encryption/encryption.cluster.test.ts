import { afterAll, beforeAll, expect, test } from 'vitest'
import { testCluster } from '../../testing/cluster.ts'

let cluster: Awaited<ReturnType<typeof testCluster>>
beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'], { seed: 0, tls: true })
})
afterAll(() => cluster.close())

test('any host passes the passphrase on to the host of the pool', async () => {
  const [alpha, bravo] = cluster.hosts
  if (alpha === undefined || bravo === undefined) return expect.fail('there are no hosts')
  const headers = await alpha.token('administrator')
  const post = (path: string, body: object) => alpha.send('POST', `/api/v1/pools${path}`, headers, body)
  const passphrase = 'open sesame at night'
  const source = { type: 'disk', disk: 'ata-Simulated_SSD_DATA1', encrypted: true }
  const { taskId, resourceId } = (await post('', { name: 'vault', hostId: bravo.id, source, passphrase })).json()
  expect((await bravo.deps.core.tasks.wait(taskId)).error).toBeNull()

  const unlock = `/${resourceId}/actions/unlock`
  expect((await post(unlock, { passphrase: 'wrong' })).statusCode).toBe(422)
  const unlocked = await post(unlock, { passphrase })
  expect(unlocked.json()).toMatchObject({ config: { hostId: bravo.id }, state: { encrypted: true, locked: false } })
})
