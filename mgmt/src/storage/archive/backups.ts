import { ApiError } from '../../core/api/errors.ts'
import type { StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import type { ArchivePort } from './archive.port.ts'
import { DESCRIBE_MS, descriptorInStream, isCompressed } from './descriptor.ts'
import { extractBackup, temporaryFiles } from './extract.ts'
import { counted, streamReader } from './streams.ts'

const BACKUP_NAME = /^vzdump-qemu-(\d{1,9})-(\d{4}_\d\d_\d\d)-(\d\d_\d\d_\d\d)\.vma(\.(zst|gz|lzo))?$/

/** The backups that Proxmox VE has written to the export of a pool. */
export function createBackupFiles(context: StorageContext): Pick<ArchivePort, 'listBackups' | 'openBackup'> {
  const { pools } = context
  return {
    async listBackups(poolId) {
      await pools.usable(poolId)
      return (await pools.filesOf(poolId).listDumps()).sort().flatMap(file => {
        const [, vmid, day = '', time = ''] = BACKUP_NAME.exec(file) ?? []
        return vmid
          ? { file, vmid: Number(vmid), time: `${day.replaceAll('_', '-')} ${time.replaceAll('_', ':')}` }
          : []
      })
    },

    async openBackup(poolId, file, targetId = pools.localId()) {
      const driver = pools.filesOf(poolId)
      const dump = await driver.findDump(file)
      await using head = streamReader(dump.content())
      const isPacked = await isCompressed(head.read)
      const signal = AbortSignal.timeout(DESCRIBE_MS)
      const descriptor = await descriptorInStream(head.read, driver, signal).catch((error: unknown) => {
        throw signal.aborted ? new ApiError('unavailable', `Reading "${file}" took too long.`) : error
      })
      if (descriptor.format !== 'proxmox') throw new ApiError('verification_failed', 'This is not a Proxmox backup.')
      return {
        descriptor,
        async withFiles(task, use) {
          const scratchId = hasFiles(pools.driverOf(targetId)) ? targetId : poolId
          await using temporary = temporaryFiles(context, scratchId, {}, task)
          task.log(`Extracting ${file}`)
          const stored = counted(dump.content(), done => task.progress(done, dump.sizeBytes, 'bytes'))
          await using content = streamReader(isPacked ? await driver.decompress(stored, task.signal) : stored)
          return await use({ files: await extractBackup(driver, content.read, temporary) })
        },
      }
    },
  }
}
