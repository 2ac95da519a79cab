/** A member's `/metrics`, in the text format of Prometheus. */

/** A bucket of the histogram, and about the interval of the leader's heartbeats. */
export const SLOW_SYNC_MS = 256

/** How often a member has waited for its write-ahead log to reach the disk. Every commit does. */
export interface LogSyncs {
  total: number
  slow: number
}

/** Since the member has started. */
export function parseLogSyncs(metrics: string): LogSyncs {
  const lines = metrics.split('\n')
  const upTo = (seconds: number | '+Inf') => {
    const name = `etcd_disk_wal_fsync_duration_seconds_bucket{le="${seconds}"}`
    const line = lines.find(each => each.startsWith(name))
    if (line === undefined) throw new Error(`etcd does not report ${name}`)
    return Number(line.slice(name.length))
  }
  const total = upTo('+Inf')
  return { total, slow: total - upTo(SLOW_SYNC_MS / 1000) }
}

/** The size of its file at which the member stops all changes. */
export function parseQuota(metrics: string): number {
  const bytes = Number(/^etcd_server_quota_backend_bytes (\S+)$/m.exec(metrics)?.[1])
  if (!(bytes > 0)) throw new Error('etcd does not report its quota')
  return bytes
}
