import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { secretsIn } from '../../core/secrets/stored-secrets.ts'
import { sharedPasswordRecord } from '../../storage/iscsi/iscsi.kind.ts'
import { cephStore } from '../../storage/types/ceph/ceph.store.ts'
import { ETCD_FILES, filesWith, SQLITE_FILES } from '../../testing/files-with.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { createAuthority } from '../membership/authority.ts'
import { membershipFiles } from '../membership/membership.ts'
import { readKeySet } from './key-set.ts'

const SOON = { timeout: 90_000, interval: 100 }
const LONG = { timeout: 300_000 }
const ROTATE = '/cluster/actions/rotate-keys'
const SECRET = 'a-secret-of-the-array'
const CEPH_KEY = 'AQBSdFhlAAAAABAAc2VjcmV0LW9mLWJyYXZvIQ=='
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'rotation-'))
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo', { directory })
}, LONG.timeout)
afterAll(async () => {
  await Promise.all([alpha.close(), bravo.close()])
  await rm(directory, { recursive: true, force: true })
}, LONG.timeout)

const done = async (host: SimulatedHost, ...request: Parameters<SimulatedHost['run']>) =>
  expect(await host.run(...request)).toMatchObject({ error: null, status: 'succeeded' })
const passwords = ({ deps }: SimulatedHost) => openRecords(deps.core.store, sharedPasswordRecord)
const filesOf = ({ deps }: SimulatedHost) => membershipFiles(deps.config.stateDir)
const keyIds = async ({ deps }: SimulatedHost) => (await secretsIn(deps.core.store)).map(({ keyId }) => keyId)
const status = async () => (await alpha.api('GET', '/cluster/keys')).body
const alerts = () => alpha.deps.features.alerts.service.list().map(({ title }) => title)

async function expectSecretsKept(...hosts: SimulatedHost[]): Promise<void> {
  for (const host of hosts) {
    await vi.waitFor(host.caughtUp, SOON)
    expect((await passwords(host).get('a'))?.value.password).toBe(SECRET)
    expect((await secretsIn(host.deps.core.store)).filter(({ isReadable }) => !isReadable)).toEqual([])
    for (const secret of [SECRET, CEPH_KEY, 'PRIVATE KEY'])
      expect(filesWith(secret, host.deps.config.stateDir, [...SQLITE_FILES, ...ETCD_FILES])).toEqual([])
  }
}

test('secrets stay encrypted and keep their dates when a cluster forms and a host brings its own', LONG, async () => {
  await passwords(alpha).put('a', { password: SECRET })
  const access = { monitors: ['192.0.2.1'], user: 'vms', pool: 'vms' }
  const { targets } = await bravo.run('POST', '/pools', {
    name: 'brought',
    source: { type: 'ceph', ...access },
    key: CEPH_KEY,
  })
  // The simulated driver stores no key.
  await cephStore(bravo.deps.core.store).put(targets[0]?.id ?? '', { ...access, key: CEPH_KEY })
  const listed = async (host: SimulatedHost) => Object((await host.api('GET', '/settings/secrets')).body).items
  const brought = await listed(bravo)
  expect(brought).toMatchObject([{ type: 'ceph-key', usedBy: 'brought', status: 'encrypted' }])
  await done(alpha, 'POST', '/cluster/members', accessTo(bravo))
  await expectSecretsKept(alpha, bravo)
  expect(await listed(alpha)).toEqual(expect.arrayContaining(brought))
  expect(filesWith('"encrypted"', alpha.deps.config.stateDir, ETCD_FILES)).not.toEqual([])
})

test('no administrator can choose the CA', async () => {
  const step = { step: 'trust', authority: await createAuthority() }
  const { body } = await alpha.api('POST', '/cluster/member-keys/actions/step', step)
  expect(body).toMatchObject({ message: 'Only hosts of the cluster use this path.' })
})

test('an interrupted rotation is reported, and the cluster works after a crash within a step', LONG, async () => {
  const { keys } = bravo.deps.features.cluster.service
  const { take } = keys
  const earlierKey = await readFile(filesOf(bravo).key)
  vi.spyOn(keys, 'take').mockImplementation(async request => {
    await take(request)
    if (request.step === 'use') throw new ApiError('unavailable', 'The host lost power.')
  })
  expect((await alpha.run('POST', ROTATE)).error?.message).toBe('The host lost power.')
  await bravo.close()
  // The certificate was replaced, and its key not yet.
  await writeFile(filesOf(bravo).key, earlierKey)
  await expect.poll(status, SOON).toMatchObject({ incomplete: true, obstacles: [expect.stringContaining('bravo')] })
  expect((await alpha.api('POST', ROTATE)).status).toBe(409)
  await expect.poll(alerts, SOON).toContain('The key rotation on alpha is incomplete')

  bravo = await simulatedHost('bravo', { directory, port: bravo.deps.config.listen.port })
  await expect.poll(status, SOON).toMatchObject({ obstacles: [] })
  await vi.waitFor(() => passwords(bravo).put('a', { password: SECRET }), SOON)
  await expectSecretsKept(alpha, bravo)
})

test('a rotation from another host then replaces all earlier keys', LONG, async () => {
  const before = await keyIds(alpha)
  await done(bravo, 'POST', ROTATE)
  await expectSecretsKept(alpha, bravo)
  expect((await keyIds(alpha)).filter(id => before.includes(id))).toEqual([])
  expect(readKeySet(filesOf(alpha)).trusted).toEqual([readKeySet(filesOf(bravo)).active])
  expect(await status()).toEqual({
    incomplete: false,
    rotatedAt: expect.any(String),
    taskId: null,
    removedHosts: [],
    obstacles: [],
  })
})

test('a host leaves with its secrets, and joins again with the new keys', LONG, async () => {
  await done(bravo, 'DELETE', `/cluster/members/${bravo.id}`)
  await expectSecretsKept(bravo)
  await done(alpha, 'POST', '/cluster/members', accessTo(bravo))
  await expectSecretsKept(alpha, bravo)
})
