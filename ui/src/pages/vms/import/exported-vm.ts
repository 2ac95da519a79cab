import type { Descriptor, ImportPreview, ImportPreviewRequest } from '../../../../../mgmt/api-types.ts'
import { Bytes } from '../../../../../mgmt/src/storage/content/bytes.rules.ts'
import { compressionOf } from '../../../../../mgmt/src/storage/content/content.rules.ts'
import {
  asRequest,
  COMPRESSED_HEAD_BYTES,
  inspectExportedVm,
} from '../../../../../mgmt/src/storage/content/exported-vm.rules.ts'
import { runInspection } from '../../../../../mgmt/src/storage/content/inspection.ts'
import { filesToSend, tarParts, vmAmong } from '../../../../../mgmt/src/storage/content/selection.rules.ts'
import { api } from '../../../api/client.ts'

/** An archive to upload, an OVF or a .vmx file with the files beside it, or an address for the host. */
export type ExportedVm = { descriptor: Descriptor; preview: ImportPreview } & (
  | { archive: File }
  | { main: File; files: readonly File[] }
  | { url: string; checksum?: string }
)

export const previewImport = (body: Partial<ImportPreviewRequest>): Promise<ImportPreview> =>
  api('POST', '/vms/actions/preview-import', { body })

const bytesOf = async (blob: Blob) => new Uint8Array(await blob.arrayBuffer())

const base64Of = (blob: Blob) =>
  new Promise<string>((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).replace(/^.*?base64,/, ''))
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(blob)
  })

/** The descriptor, its manifest and the `needed` files as one archive. */
export function packed(main: File, others: readonly File[], needed: readonly string[]): File {
  const files = [main, ...filesToSend(others, needed)]
  // An upload is only resumed for the same files: a disk can change and keep its size.
  const lastModified = Math.max(...files.map(file => file.lastModified))
  const name = main.name.replace(/\.ovf$/i, '.ova')
  return new File(tarParts(files), name, { lastModified })
}

async function describe(archive: Blob): Promise<Pick<ExportedVm, 'descriptor' | 'preview'>> {
  const read = (position: number, length: number) => bytesOf(archive.slice(position, position + length))
  // Browsers cannot decompress most formats, so the host looks at the beginning.
  if (compressionOf(new Bytes(await read(0, 8))) !== undefined) {
    const preview = await previewImport({ head: await base64Of(archive.slice(0, COMPRESSED_HEAD_BYTES)) })
    return { descriptor: preview.descriptor ?? {}, preview }
  }
  const found = await runInspection(inspectExportedVm(archive.size), read)
  if ('refusal' in found) throw new Error(found.refusal)
  const descriptor = asRequest(found)
  return { descriptor, preview: await previewImport(descriptor) }
}

/** Describes the VM in the selected files before anything is uploaded. Throws a sentence for the user. */
export async function readExportedVm(selected: readonly File[]): Promise<ExportedVm> {
  const found = vmAmong(selected)
  if ('archive' in found) return { ...found, ...(await describe(found.archive)) }
  const { descriptor: main, others: files } = found
  return { main, files, ...(await describe(new Blob(tarParts([main, ...files])))) }
}
