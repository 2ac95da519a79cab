import { type LogSyncs, parseLogSyncs, SLOW_SYNC_MS } from '../../system/etcd/metrics.ts'

const WINDOW_MINUTES = 5
/** Both have to be reached: a single stall is no reason to act, also in a cluster that rarely commits. */
const SLOW = { count: 10, share: 0.05 }

/** Each call takes a sample of this host's member of etcd. Resolves with a sentence while its disk delays commits. */
export function slowCommits(readMetrics: () => Promise<string>, now = () => performance.now()) {
  let samples: (LogSyncs & { at: number })[] = []
  return async (): Promise<string | undefined> => {
    const last = { ...parseLogSyncs(await readMetrics()), at: now() }
    const hasRestarted = samples.some(({ total }) => total > last.total)
    samples = [...samples.filter(({ at }) => !hasRestarted && last.at - at <= WINDOW_MINUTES * 60_000), last]
    const [first = last] = samples
    const [slow, total] = [last.slow - first.slow, last.total - first.total]
    if (slow < SLOW.count || slow < total * SLOW.share) return undefined
    // Without current figures, because each change of an alert is another commit.
    return `At least ${SLOW.share * 100} % of the commits of the last ${WINDOW_MINUTES} minutes waited more than ${SLOW_SYNC_MS} ms for the disk.`
  }
}
