import { ApiError } from '../../core/api/errors.ts'
import type { IsolatedTest } from '../../vms/incoming/incoming.port.ts'
import { planVm, type Subject } from './job.ts'
import { matchingCopy } from './volumes.ts'
import type { WaveTestStart } from './wave.schema.ts'

export type TestRequest = Omit<WaveTestStart, 'vms'> & { requestor: string }

/** Runs the copy of a VM beside the other tests of its wave, until the time is up or the subject's signal ends it. */
export async function testCopy(
  subject: Subject,
  { minutes, ...request }: TestRequest,
  { onCreated, onBooted }: Pick<IsolatedTest, 'onCreated'> & { onBooted(): void },
): Promise<void> {
  const { wave, member, vms, screenshots } = subject
  const planned = await planVm(subject)
  const copy = await matchingCopy(subject, planned)
  if (!copy?.completedAt)
    throw new ApiError('illegal_state', 'Its disks or their pools have changed since it was copied. Copy it again.')
  const onResult: IsolatedTest['onResult'] = async ({ status, message, screenshot }) => {
    if (screenshot !== null) await screenshots.save(wave.id, member.id, screenshot)
    await subject.save({
      lastTest: { status, message, hasScreenshot: screenshot !== null, at: new Date().toISOString() },
    })
    if (status === 'failed') throw new ApiError('illegal_state', message)
    onBooted()
  }
  await vms.test(
    { ...planned.vm, volumeIds: copy.disks.map(({ volumeId }) => volumeId) },
    { ...request, networkKey: wave.id, seconds: minutes * 60, end: subject.signal, onCreated, onResult },
  )
}
