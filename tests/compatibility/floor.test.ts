import { copyFileSync, existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import manifest from '../../mgmt/package.json' with { type: 'json' }
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { KEYS, testBundle } from '../../mgmt/src/testing/update-bundle.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import type { RollingCheck, RollingState } from '../../mgmt/src/updates/rolling/rolling.schema.ts'
import { levelOf, PREVIOUS, RELEASES } from '../lib/releases.ts'
import { SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import {
  apiOf,
  CONFIRM,
  expectAccess,
  expectVmsToStart,
  LONG,
  levelOn,
  SLOW_POLL,
  SOON,
  showsSecret,
} from './checks.ts'
import { startCluster, whenWhole } from './cluster.ts'
import { inventoryOf, losses } from './inventory.ts'
import { populate } from './populate.ts'
import { idOf } from './site.ts'
import { standaloneStage } from './standalone.ts'

/** Data below the floor, whose update to the previous release was never confirmed. */

const ROLLING = '/api/v1/cluster/rolling-restart'
const BELOW = RELEASES.filter(release => levelOf(release) < FLOOR_LEVEL)

for (const release of BELOW) standaloneStage(release, ['through the previous release'])

it('a standalone host returns to the first release with the copy of its databases', { timeout: LONG }, async () => {
  const release = '6198db09'
  const service = await SimService.start({ release, seed: 0 })
  onTestFinished(() => service.stop())
  const api = await service.setUp()
  await populate(api, apiOf(release), 'old', 0)
  const stored = await inventoryOf(api, apiOf(release))
  await service.restart()
  await service.end()
  const copy = join(service.stateDir, 'before-upgrade')
  for (const name of readdirSync(service.stateDir).filter(each => /^(state|host)\.db/.test(each)))
    rmSync(join(service.stateDir, name))
  for (const name of ['state.db', 'host.db']) copyFileSync(join(copy, name), join(service.stateDir, name))
  await service.restart(release)
  expect(losses(stored, await inventoryOf(api, apiOf(release)))).toEqual([])
  await service.restart()
  await api.post(CONFIRM)
  await until('the confirmation deletes the copy', () => !existsSync(copy), SOON)
})

describe.each([
  { release: '6e324a39', first: 'alpha' },
  { release: 'e51e611c', first: 'bravo' },
  { release: '0b6b8113', first: 'alpha' },
] as const)(`a cluster of ${PREVIOUS} with the data of $release`, { timeout: 2 * LONG }, ({ release, first }) => {
  it(`finishes a rolling update that begins with ${first}`, async () => {
    const level = levelOf(release)
    const hosts = await startCluster(release, { updateKey: KEYS.publicKey })
    const order = first === 'alpha' ? (['alpha', 'bravo'] as const) : (['bravo', 'alpha'] as const)
    const [early, late] = [hosts[order[0]], hosts[order[1]]]
    onTestFinished(async () => void (await Promise.all([early.stop(), late.stop()])))
    const own = await whenWhole(hosts.alpha)
    const secrets = await populate(own, apiOf(release), 'old', 0)
    const stored = await inventoryOf(own, apiOf(release))
    const expectAll = async (service: SimService) => {
      const api = await whenWhole(service)
      await expect.poll(async () => losses(stored, await inventoryOf(api, apiOf(release))), SLOW_POLL).toEqual([])
      return api
    }
    for (const host of [early, late]) {
      await host.restart(PREVIOUS)
      await whenWhole(host)
    }

    if (level === 1) {
      // Alpha is the only voter, so the cluster could be changed.
      await late.end()
      await expect(early.restart()).rejects.toThrow(/needs feature level 4.*bravo is not responding/)
      for (const host of [early, late]) await host.restart(PREVIOUS)
      const api = await expectAll(early)
      for (const name of order) {
        const update = await api.get<HostUpdate>(`/api/v1/hosts/${await idOf(api, '/hosts', name)}/update`)
        expect(update.level).toMatchObject({ current: 1, confirmed: 1 })
      }
      expect(await api.get('/api/v1/settings/audit-retention')).toEqual({ days: 365 })
      expect([early, late].every(showsSecret), 'level 1 reads only unencrypted secrets').toBe(true)
    }

    const source = await whenWhole(late)
    const bundle = `/api/v1/hosts/${await idOf(source, '/hosts', order[1])}/update/bundle`
    const upload = await source.call('POST', bundle, { body: testBundle(`${manifest.version}-dev`) })
    expect(upload.status, upload.bytes.toString()).toBe(200)
    const obstacles = async () => (await source.get<RollingCheck>(`${ROLLING}/check?update=true`)).obstacles
    await expect.poll(obstacles, SLOW_POLL).toEqual([])
    await source.post(ROLLING, { update: true, moveVms: false })
    const plan = async () => (await source.get<RollingState>(ROLLING)).current
    // A simulated reboot leaves the service running, so the test replaces it.
    for (const name of order) {
      const step = async () => (await plan())?.hosts.find(host => host.name === name)?.step
      await expect.poll(step, SLOW_POLL).toMatch(/restarting|returning/)
      await hosts[name].restart()
    }
    await expect.poll(plan, SLOW_POLL).toMatchObject({ status: 'succeeded', error: null })

    const api = await expectAll(hosts.alpha)
    await expectAccess(api, secrets)
    await expectVmsToStart(api, 'old')
    expect(await api.get('/api/v1/settings/audit-retention')).toEqual({ days: level === 1 ? 3650 : 400 })
    await until('their secrets are encrypted', () => ![early, late].some(showsSecret), SOON)
    const unconfirmed = [{ needs: 'confirmation' }, { needs: 'confirmation' }]
    expect(await levelOn(api)).toMatchObject({ current: FLOOR_LEVEL, obstacles: unconfirmed })
    expect(await api.post(CONFIRM)).toMatchObject({ level: { current: SUPPORTED_LEVEL } })
  })
})
