import { expect, it } from 'vitest'
import { vma } from '../../testing/vma.ts'
import { runInspection } from './inspection.ts'
import { inspectVma } from './vma.rules.ts'

const headerOf = (backup: Buffer) => runInspection(inspectVma(), async (at, length) => backup.subarray(at, at + length))

it('refuses a disk that is larger than the numbers of its clusters can address', async () => {
  const backup = vma('cores: 1\n', { 'drive-scsi0': Buffer.alloc(4096) })
  expect((await headerOf(backup))?.devices).toEqual([{ id: 1, name: 'drive-scsi0', sizeBytes: 4096 }])
  backup.writeBigUInt64BE(2n ** 61n, 4096 + 32 + 8)
  expect(await headerOf(backup)).toBeUndefined()
})
