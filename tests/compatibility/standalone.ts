import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { ApiClient } from '../lib/api.ts'
import { levelOf, PREVIOUS, type Release } from '../lib/releases.ts'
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

type Step = 'through the previous release' | 'rollback' | 'confirmation'

/** A standalone host is updated from `release`. The confirmation needs a release that can form a cluster. */
export function standaloneStage(release: Release, steps: readonly Step[] = []): void {
  const level = levelOf(release)
  const isIndirect = steps.includes('through the previous release')

  describe(`a standalone host that ran ${release}${isIndirect ? `, then ${PREVIOUS}` : ''}`, { timeout: LONG }, () => {
    let service: SimService
    let stored: Inventory
    let secrets: Secrets
    let session: ApiClient

    beforeAll(async () => {
      service = await SimService.start({ release, seed: 0, ...(steps.includes('confirmation') && { host: 'alpha' }) })
      session = await service.setUp()
      secrets = await populate(session, apiOf(release), 'old', 0)
      stored = await inventoryOf(session, apiOf(release))
    }, LONG)
    afterAll(() => service?.stop())

    it('has all its data after the update', async () => {
      if (isIndirect) await service.restart(PREVIOUS)
      await service.restart()
      // With the certificate and the session from before.
      expect(losses(stored, await inventoryOf(session, apiOf(release)))).toEqual([])
      await expectAccess(await logIn(service), secrets)
      await expectVmsToStart(session, 'old')
      await expectTokensInTimeline(session, { all: 1, sealed: level < 2 ? 1 : 0 })
      if (level >= 2) await expectBackupsToRestore(session, 'old')
      expect(await session.get('/api/v1/')).toMatchObject({ level: FLOOR_LEVEL })
      expect(await session.get('/api/v1/settings/audit-retention')).toEqual({ days: level < 2 ? 3650 : 400 })
    })

    if (steps.includes('rollback'))
      it('can roll back after further use, and be updated again', async () => {
        const written = await writeWithCurrent(session, release)
        const beforeRollback = await inventoryOf(session, CURRENT)
        await service.restart(release)
        await expectReleaseToRead(session, written)
        await expectVmsToStart(await logIn(service), 'new')
        await expectBackupsToRestore(session, 'new')
        await session.post('/api/v1/tokens', { name: 'during-rollback', role: 'viewer' })
        await service.restart()
        expect(losses(beforeRollback, await inventoryOf(await logIn(service), CURRENT))).toEqual([])
        await expectTokensInTimeline(session, { all: 3, sealed: 0 })
      })

    if (steps.includes('confirmation'))
      it('gets the features of the higher levels when the update is confirmed', async () => {
        const api = await logIn(service)
        const info = () => api.get<{ level: number; features: string[] }>('/api/v1/')
        const before = await info()
        const vmName = steps.includes('rollback') ? 'new-web' : 'old-web'
        await expectHigherLevelsToBeRefused(api, { vmName, remedy: 'Confirm the update of alpha first.' })
        await api.post(CONFIRM)
        await until('no file has an unencrypted secret', () => !showsSecret(service), SOON)
        const features = expect.arrayContaining(before.features)
        expect(await info()).toMatchObject({ level: SUPPORTED_LEVEL, features })
        await expectHigherLevelsToWork(api, vmName)
      })
  })
}
