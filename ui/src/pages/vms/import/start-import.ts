import type { Upload } from '../../../../../mgmt/api-types.ts'
import type { VmImport } from '../../../../../mgmt/src/vms/import/import.schema.ts'
import { rememberedFiles } from '../../images/uploads/remembered.ts'
import { unfinishedFor } from '../../images/uploads/upload-items.ts'
import { dismissUpload, startUploads, uploadStore } from '../../images/uploads/uploader.ts'
import { freeName, takenNames } from '../../names.ts'

/** Uploads an archive and imports it. What an earlier attempt has sent is not sent again. */
export function startImport(file: File, vm: Omit<VmImport, 'uploadId'> & { name: string }, uploads: readonly Upload[]) {
  const name = `${vm.name.slice(0, 59)}.ova`
  const continues = unfinishedFor(file, name, uploads, rememberedFiles())
  const failed = uploadStore.get().find(item => item.phase === 'failed' && item.uploadId === continues?.id)
  if (failed !== undefined) dismissUpload(failed.key)
  const poolId = vm.poolId ?? null
  startUploads([{ file, kind: 'disk', poolId, continues, name: freeName(name, takenNames(uploads)), vm }])
}
