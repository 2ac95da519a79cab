import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { VmImport } from './import.schema.ts'
import { previewImport } from './preview.ts'

/** Starts the download of an archive, which imports its VM when it is complete. */
export async function importFromUrl(
  context: Parameters<typeof previewImport>[0],
  { url, checksum }: { url: string; checksum?: string | undefined },
  wanted: Omit<VmImport, 'uploadId'>,
  by: Requestor,
): Promise<Task> {
  const { name = (await previewImport(context, { ...wanted, url }, by)).name, poolId, projectId } = wanted
  const source = { name: `${name.slice(0, 59)}.ova`, url, checksum, poolId, projectId }
  return await context.tools.storage.archives.download(source, { ...wanted, name }, by)
}
