import { join } from 'node:path'
import { exec } from '../../mgmt/src/system/exec.ts'
import { MIB, NEVER, TestDisk } from '../../mgmt/src/testing/backups/disk.ts'
import { localEngine } from '../../mgmt/src/testing/backups/local-engine.ts'
import { startMockS3 } from '../../mgmt/src/testing/backups/mock-s3.ts'
import { cheapRepository } from '../../mgmt/src/testing/backups/repository.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const DISK_MIB = sized(512, 8)
/** So long that the window limits the restore, and not this computer's CPUs. */
const DELAY_MS = sized(1_000, 10)

/** A restore from S3 that takes long to respond, beside the same copy with the window of a VM that runs from its backup. */
export async function benchDistantRestore(): Promise<Figure[]> {
  const local = await localEngine()
  try {
    using s3 = await startMockS3()
    const repository = await cheapRepository(s3.location)
    const disk = await TestDisk.create(local.directory, DISK_MIB * MIB)
    const { id: backupId } = await disk.backUp(local.engine, repository)

    const restore = async (isCopied: boolean) => {
      const socket = await local.engine.startExport(repository, { id: 'distant', backupId, isCopied }, NEVER)
      let requestedBytes = 0
      s3.intercept = ({ url = '', headers }, response) => {
        const [, first, last] = /(\d+)-(\d+)/.exec(headers.range ?? '') ?? []
        const pack = s3.objects.get(url.split('/').slice(2).join('/'))
        if (first === undefined || pack === undefined) return false
        const bytes = pack.subarray(Number(first), Number(last) + 1)
        requestedBytes += bytes.length
        return setTimeout(() => response.writeHead(206).end(bytes), DELAY_MS)
      }
      const [copy, began] = [join(local.directory, 'restored'), performance.now()]
      const convert = ['convert', '-f', 'raw', '-O', 'qcow2', `nbd+unix:///vda?socket=${socket}`, copy]
      await exec('qemu-img', convert, { timeoutMs: 600_000 })
      const ms = performance.now() - began
      s3.intercept = undefined
      await local.engine.stopExport('distant')
      await exec('qemu-img', ['compare', disk.path, copy], { timeoutMs: 600_000 })
      return { seconds: ms / 1000, underWayMiB: (requestedBytes * DELAY_MS) / ms / MIB }
    }
    const [ours, small] = [await restore(true), await restore(false)]
    const note = `mean; ${DISK_MIB} MiB in ${ours.seconds.toFixed(1)} s, with ${DELAY_MS} ms for each read. With a guest's window: ${small.underWayMiB.toFixed(0)} MiB, ${small.seconds.toFixed(1)} s`
    const what = 'reads under way in a restore from a distant target'
    return [
      figure({ key: 'restore.window', what, goal: '≥ 40 MiB', unit: 'MiB', note }, ours.underWayMiB, { atLeast: 40 }),
    ]
  } finally {
    await local.close()
  }
}
