import { z } from 'zod'
import { commands, type OsdUse, osdsIn } from './ceph.ts'
import type { RbdPool } from './rbd.ts'

/** The space of a pool, as the monitors report it to its user. Sizes are in bytes. */

const READ_MS = 30_000

const Df = z.object({
  stats: z.object({ total_bytes: z.number(), total_avail_bytes: z.number() }),
  pools: z.array(
    z.object({
      name: z.string(),
      stats: z.object({ stored: z.number(), max_avail: z.number(), quota_bytes: z.number().default(0) }),
    }),
  ),
})
const Settings = z.object({ size: z.number(), crush_rule: z.string(), erasure_code_profile: z.string().optional() })
const Health = z.object({ checks: z.record(z.string(), z.unknown()) })

export interface PoolUsage {
  /** Of all disks of the cluster. */
  raw: { totalBytes: number; availableBytes: number }
  /** Of one copy, until the fullest disk under the pool's rule is full. Undefined until a manager has reported it. */
  pool: { storedBytes: number; availableBytes: number; quotaBytes: number } | undefined
  copies: number
  rule: string
  /** Ceph warns of a disk or a pool that is full, or nearly so. */
  isShortOfSpace: boolean
  disks: OsdUse[]
}

const settingsOf = (pool: string) => ({ prefix: 'osd pool get', pool, var: 'all' })

export async function readUsage(at: RbdPool): Promise<PoolUsage> {
  const asked = [{ prefix: 'df', detail: 'detail' }, settingsOf(at.pool), { prefix: 'health' }, { prefix: 'osd tree' }]
  const [df, settings, health, tree] = await commands(at, asked, { timeoutMs: READ_MS })
  const { stats, pools } = Df.parse(df)
  const own = pools.find(({ name }) => name === at.pool)?.stats
  const { size, crush_rule } = Settings.parse(settings)
  return {
    raw: { totalBytes: stats.total_bytes, availableBytes: stats.total_avail_bytes },
    pool: own && { storedBytes: own.stored, availableBytes: own.max_avail, quotaBytes: own.quota_bytes },
    copies: size,
    rule: crush_rule,
    isShortOfSpace: Object.keys(Health.parse(health).checks).some(code => code.includes('FULL')),
    disks: osdsIn(tree),
  }
}

export async function isErasureCoded(at: RbdPool): Promise<boolean> {
  const [settings] = await commands(at, [settingsOf(at.pool)], { timeoutMs: READ_MS })
  return Settings.parse(settings).erasure_code_profile !== undefined
}
