import { describe } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { resumeHost } from './saved-host.ts'
import { SlowClock } from './slow-clock.ts'
import { iscsiCrashStage } from './stages/iscsi-crash.ts'
import { poolCrashStage } from './stages/pool-crash.ts'
import { onAppliance } from './suite.ts'

/** The Ceph programs are built first, when no machine needs the processors. */
const start = async () => {
  await ensureExtension()
  // Ceph's daemons share one processor with the service, which would miss its watchdog.
  const clock = await SlowClock.ifEmulated(3)
  return await (clock?.newHost('pool-crash') ?? resumeHost('pool-crash'))
}

describe.runIf(process.env.FULL === '1')('pools after crashes', () => {
  onAppliance({ title: 'a host', name: 'pool-crash', start, stages: [poolCrashStage, iscsiCrashStage] })
})
