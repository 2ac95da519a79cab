import type { Core } from '../../core/api/ports.ts'
import type { PoolService } from '../pools/pool.service.ts'
import type { VolumeDriver } from '../storage.driver.ts'
import type { Claims } from './claims.ts'

/** The same pools, whose drivers keep the files of a volume that another host holds, whoever asks to delete it. */
export function guardedPools(pools: PoolService, claims: Claims, log: Core['log']): PoolService {
  const guard = <Driver extends VolumeDriver>(poolId: string, driver: Driver): Driver => {
    if (driver.claims === undefined) return driver
    const deleteVolume: VolumeDriver['deleteVolume'] = async volume => {
      if (!(await claims.mayDelete(poolId, volume.id)))
        return log.warn({ volume: volume.id }, 'the files of a volume are kept, because another host holds it')
      await driver.deleteVolume(volume)
      await claims.release(poolId, volume.id)
    }
    return new Proxy(driver, {
      get: (target, name) => (name === 'deleteVolume' ? deleteVolume : Reflect.get(target, name)),
    })
  }
  return { ...pools, driverOf: id => guard(id, pools.driverOf(id)), filesOf: id => guard(id, pools.filesOf(id)) }
}
