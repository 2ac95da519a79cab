import { ApiError } from '../../core/api/errors.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { passes } from '../backup/restore/settings.ts'
import type { StandbyPort } from './standby.port.ts'
import { volumeIdsOf } from './standby.store.ts'
import { failOver, planFailover, startTest } from './start.ts'
import { isHandedOver, settle, update } from './update.ts'

/** `whenRecovered` resolves when the temporary VMs and exports that a crash has left are gone. */
export function createStandbys(context: BackupContext, whenRecovered: () => Promise<void>): StandbyPort {
  const { core, checks, standbys } = context
  return {
    async check({ config }) {
      for (const poolId of [config.poolId ?? undefined, ...config.diskMappings.map(each => each.poolId)]) {
        await checks.pool(poolId)
        // Only pools that store files have thick volumes.
        if (await passes(() => checks.pool(poolId, 'thick'))) continue
        const message = 'A standby VM needs local storage, a Disk pool or an NFS pool. Move its disks after a failover.'
        throw new ApiError('invalid_request', message, { details: { field: 'poolId' } })
      }
    },
    isUnsettled: async standby => !(await standbys.get(standby)).isSettled || (await isHandedOver(context, standby)),
    async settle(standby, task) {
      await whenRecovered()
      await settle(context, standby, task)
    },
    update: (...what) => update(context, ...what),
    async noteError(standby, error) {
      try {
        if ((await standbys.get(standby)).error !== error) await standbys.change(standby, { error })
      } catch (cause) {
        core.log.debug({ err: cause }, 'the status of a standby VM was not stored')
      }
    },
    async startTest(...what) {
      await whenRecovered()
      return await startTest(context, ...what)
    },
    async checkFailover(...what) {
      await whenRecovered()
      await planFailover(context, ...what, { isMember: false })
    },
    failOver: (...what) => failOver(context, ...what),
    async remove(standby, task) {
      await whenRecovered()
      if (!(await isHandedOver(context, standby))) {
        const { held, spareVolumeIds } = await standbys.get(standby)
        const all = [...spareVolumeIds, ...volumeIdsOf(held)]
        await standbys.change(standby, { held: null, isSettled: false, spareVolumeIds: all })
        await settle(context, standby, task)
      }
      await standbys.forget(standby)
    },
  }
}
