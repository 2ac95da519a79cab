import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Link, TextLink } from '../../components/Link.tsx'
import { PoolNotice } from '../../components/PoolNotice.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { UnlockButton, UnlockPool } from '../pools/UnlockPool.tsx'

const SHOWN = 3

const shareOf = ({ state }: Pool) => state.usedBytes / Math.max(1, state.capacityBytes)

/** The problems of pools, and the usage of the fullest ones. */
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
        {pools
          .toSorted((a, b) => shareOf(b) - shareOf(a))
          .slice(0, SHOWN)
          .map(pool => (
            <Link key={pool.id} href={paths.pool(pool.id)} className="w-full max-w-64 max-sm:not-first:hidden">
              <Meter
                label={`Pool ${pool.name}`}
                value={shareOf(pool)}
                detail={`${formatBytes(pool.state.availableBytes)} free of ${formatBytes(pool.state.capacityBytes)}`}
              />
            </Link>
          ))}
        {pools.length > SHOWN && (
          <p className="self-center text-xs text-ink-3">
            The fullest of <TextLink href={paths.pools()}>{pools.length} pools</TextLink>
          </p>
        )}
      </div>
    </div>
  )
}
