import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { ApiClient } from '../lib/api.ts'
import { levelOf, type Release } from '../lib/releases.ts'
import { SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import {
  apiOf,
  CONFIRM,
  CURRENT,
  expectAccess,
  expectBackupsToRestore,
  expectReleaseToRead,
  expectTokensInTimeline,
  expectVmsToStart,
  LONG,
  logIn,
  SOON,
  showsSecret,
  writeWithCurrent,
} from './checks.ts'
import { expectHigherLevelsToBeRefused, expectHigherLevelsToWork } from './gated-requests.ts'
import { type Inventory, inventoryOf, losses } from './inventory.ts'
import { populate, type Secrets } from './populate.ts'

/** A standalone host is updated from `release`. The further steps need a release that can form a cluster. */
export function standaloneStage(release: Release, steps: readonly ('rollback' | 'confirmation')[] = []): void {
  const level = levelOf(release)

  describe(`a standalone host that ran ${release}`, { timeout: LONG }, () => {
    let service: SimService
    let stored: Inventory
    let secrets: Secrets
    let session: ApiClient

    beforeAll(async () => {
      service = await SimService.start({ release, seed: 0, ...(steps.length > 0 && { host: 'alpha' }) })
      session = await service.setUp()
      secrets = await populate(session, apiOf(release), 'old', 0)
      stored = await inventoryOf(session, apiOf(release))
    }, LONG)
    afterAll(() => service?.stop())

    it('has all its data after the update', async () => {
      await service.restart()
      // With the certificate and the session from before.
      expect(losses(stored, await inventoryOf(session, apiOf(release)))).toEqual([])
      await expectAccess(await logIn(service), secrets)
      await expectVmsToStart(session, 'old')
      await expectTokensInTimeline(session, { all: 1, sealed: level < 2 ? 1 : 0 })
      if (level >= 2) await expectBackupsToRestore(session, 'old')
    })

    if (steps.includes('rollback'))
      it('can roll back after further use, and be updated again', async () => {
        const written = await writeWithCurrent(session, release)
        const beforeRollback = await inventoryOf(session, CURRENT)
        await service.restart(release)
        await expectReleaseToRead(session, written)
        await expectVmsToStart(await logIn(service), 'new')
        if (level >= 2) await expectBackupsToRestore(session, 'new')
        await session.post('/api/v1/tokens', { name: 'during-rollback', role: 'viewer' })
        await service.restart()
        expect(losses(beforeRollback, await inventoryOf(await logIn(service), CURRENT))).toEqual([])
        await expectTokensInTimeline(session, { all: 3, sealed: level < 2 ? 2 : 0 })
      })

    if (steps.includes('confirmation'))
      it('gets the features of the higher levels when the update is confirmed', async () => {
        const api = await logIn(service)
        const info = () => api.get<{ level: number; features: string[] }>('/api/v1/')
        const before = await info()
        expect(before.level).toBe(level)
        expect(before.features.includes('vm-identity'), 'a feature of level 2').toBe(level >= 2)
        const vmName = steps.includes('rollback') ? 'new-web' : 'old-web'
        await expectHigherLevelsToBeRefused(api, { level, vmName, remedy: 'Confirm the update of alpha first.' })
        // Guests that tag their own VLANs have worked on every release, so they need no confirmation.
        await api.post('/api/v1/networks', { name: 'all-vlans', config: { type: 'bridged', trunk: 'all' } })
        expect(showsSecret(service), 'secrets are unencrypted at level 1').toBe(level < 2)
        await api.post(CONFIRM)
        await until('its secrets are encrypted', () => !showsSecret(service), SOON)
        const features = expect.arrayContaining([...before.features, 'vm-identity'])
        expect(await info()).toMatchObject({ level: SUPPORTED_LEVEL, features })
        await expectHigherLevelsToWork(api, level, vmName)
      })
  })
}
