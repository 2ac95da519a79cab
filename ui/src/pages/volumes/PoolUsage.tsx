import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { queries } from '../../api/queries.ts'
import type { Pool } from '../../api/types.ts'
import { PoolNotice } from '../../components/PoolNotice.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { formatBytes } from '../../util/units.ts'
import { UnlockButton, UnlockPool } from '../pools/UnlockPool.tsx'

/** Usage of the pools, on the pages of volumes. */
export function PoolUsage() {
  const pools = useQuery(queries.pools()).data ?? []
  const [unlocking, setUnlocking] = useState<Pool | null>(null)
  if (pools.length === 0) return null
  return (
    <div className="flex flex-col gap-3 px-5 pb-4">
      {pools.map(pool => (
        <PoolNotice
          key={pool.id}
          pool={pool}
          actions={pool.state.locked && <UnlockButton onClick={() => setUnlocking(pool)} />}
        />
      ))}
      {unlocking && <UnlockPool pool={unlocking} onClose={() => setUnlocking(null)} />}
      <div className="flex flex-wrap gap-x-8 gap-y-3">
        {pools.slice(0, 4).map(pool => (
          <div key={pool.id} className="w-full max-w-72">
            <Meter
              label={`Pool ${pool.name}`}
              value={pool.state.usedBytes / Math.max(1, pool.state.capacityBytes)}
              detail={`${formatBytes(pool.state.availableBytes)} free of ${formatBytes(pool.state.capacityBytes)}`}
            />
          </div>
        ))}
      </div>
    </div>
  )
}
