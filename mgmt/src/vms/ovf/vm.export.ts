import { createHash } from 'node:crypto'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { TAR_END_BYTES, tarHeader, tarPadding } from '../../storage/content/tar.write.rules.ts'
import type { ExportPart, PackedDisk } from '../../storage/export/export.port.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { writeOvf } from './ovf.write.rules.ts'
import { ovaSettingsOf } from './settings.rules.ts'

const sizeOf = (part: ExportPart) => (part instanceof Uint8Array ? part.length : part.sizeBytes)

/** An archive of these files; only the headers and padding are generated here. */
const archived = (files: readonly { name: string; content: ExportPart }[]): ExportPart[] => [
  ...files.flatMap(({ name, content }) => {
    const size = sizeOf(content)
    return [tarHeader(name, size), content, new Uint8Array(tarPadding(size))]
  }),
  new Uint8Array(TAR_END_BYTES),
]

/** Creates an OVA of a VM that is off, for download: description, manifest, and its disks as VMDK. */
export async function exportVm(
  context: Pick<VmContext, 'tools' | 'task'>,
  record: StoredVm,
  networkName: (id: string) => Promise<string>,
  by: Requestor,
  poolId?: string,
): Promise<{ task: Task; exportId: string }> {
  const { exports } = context.tools.storage
  await exports.checkPool(poolId)
  const { name, config } = record
  const exportId = newId()
  const volumeIds = config.disks.map(disk => disk.volumeId)
  const run = async (task: Parameters<Parameters<VmContext['task']>[4]>[0]) => {
    const disks: { name: string; content: PackedDisk; digest: string | undefined }[] = []
    const { omitted } = ovaSettingsOf(config)
    if (omitted.length > 0) task.log(`Not exported: ${omitted.join(', ')}`)
    try {
      for (const [index, volumeId] of volumeIds.entries()) {
        const content = await exports.pack(volumeId, 'vmdk', task, poolId)
        disks.push({ name: `${name}-disk${index + 1}.vmdk`, content, digest: content.sha256 })
      }
      const networks = await Promise.all(config.nics.map(nic => networkName(nic.networkId)))
      const described = disks.map(disk => ({ fileName: disk.name, ...disk.content }))
      const ovf = Buffer.from(writeOvf(record, networks, described))
      const entries = [{ name: `${name}.ovf`, digest: createHash('sha256').update(ovf).digest('hex') }, ...disks]
      const manifest = Buffer.from(entries.map(entry => `SHA256(${entry.name})= ${entry.digest}\n`).join(''))
      const files = [{ name: `${name}.ovf`, content: ovf }, { name: `${name}.mf`, content: manifest }, ...disks]
      exports.offer(exportId, { kind: 'vms', id: record.id, name }, `${name}.ova`, archived(files))
    } catch (error) {
      await exports.discard(disks.map(disk => disk.content))
      throw error
    }
  }
  const task = await context.task('vm.export', `Export virtual machine ${name}`, record, by, run, {
    verbs: ['export'],
    volumeIds,
  })
  return { task, exportId }
}
