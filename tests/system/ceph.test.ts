import { describe } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { resumeHost } from './saved-host.ts'
import { SlowClock } from './slow-clock.ts'
import { cephStage } from './stages/ceph.ts'
import { cephClientStage } from './stages/ceph-client.ts'
import { imagesStage } from './stages/images.ts'
import { onAppliance } from './suite.ts'

/** The programs are built first, when no machine needs the processors. */
const start = async () => {
  await ensureExtension()
  // Five daemons and a guest share one processor.
  const clock = await SlowClock.ifEmulated(3)
  return await (clock?.newHost('ceph') ?? resumeHost('ceph'))
}

describe.runIf(process.env.FULL === '1')('storage with copies on several disks', () => {
  onAppliance({ title: 'Ceph', name: 'ceph', start, stages: [imagesStage, cephStage, cephClientStage] })
})
