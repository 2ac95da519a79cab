import { Bytes } from '../../../../../mgmt/src/storage/content/bytes.rules.ts'
import { compressionOf } from '../../../../../mgmt/src/storage/content/content.rules.ts'
import {
  COMPRESSED_HEAD_BYTES,
  decodeDescriptor,
  inspectExportedVm,
  isOvf,
  MAX_DESCRIPTOR_BYTES,
  tooLarge,
} from '../../../../../mgmt/src/storage/content/exported-vm.rules.ts'
import { runInspection } from '../../../../../mgmt/src/storage/content/inspection.ts'
import { TAR_END_BYTES, tarHeader, tarPadding } from '../../../../../mgmt/src/storage/content/tar.write.rules.ts'
import { api } from '../../../api/client.ts'
import type { Descriptor, ImportPreview, ImportPreviewRequest } from '../../../api/types.ts'

/** An archive to upload, an OVF with the files beside it, or an address for the host. */
export type ExportedVm = { descriptor: Descriptor; preview: ImportPreview } & (
  | { archive: File }
  | { ovf: File; files: readonly File[] }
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

/** The OVF, its manifest and the `needed` files as one archive. Nothing is copied: each is read when it is sent. */
export function packed(ovf: File, files: readonly File[], needed: readonly string[]): File {
  const others = files.filter(({ name }) => needed.includes(name) || /\.mf$/i.test(name))
  const parts = [ovf, ...others].flatMap(file => [
    tarHeader(file.name, file.size),
    file,
    new Uint8Array(tarPadding(file.size)),
  ])
  const name = ovf.name.replace(/\.ovf$/i, '.ova')
  return new File([...parts, new Uint8Array(TAR_END_BYTES)], name, { lastModified: ovf.lastModified })
}

async function readOvf(ovf: File, files: readonly File[]): Promise<ExportedVm> {
  if (ovf.size > MAX_DESCRIPTOR_BYTES) throw new Error(tooLarge(ovf.name))
  const descriptor = { ovf: decodeDescriptor(await bytesOf(ovf)), files: files.map(({ name }) => name) }
  return { ovf, files, descriptor, preview: await previewImport(descriptor) }
}

async function readArchive(archive: File): Promise<ExportedVm> {
  const read = (position: number, length: number) => bytesOf(archive.slice(position, position + length))
  // Browsers cannot decompress most formats, so the host looks at the beginning.
  if (compressionOf(new Bytes(await read(0, 8))) !== undefined) {
    const preview = await previewImport({ head: await base64Of(archive.slice(0, COMPRESSED_HEAD_BYTES)) })
    return { archive, descriptor: preview.descriptor ?? {}, preview }
  }
  const found = await runInspection(inspectExportedVm(archive.size), read)
  if ('refusal' in found) throw new Error(found.refusal)
  const { format, text, files } = found
  const descriptor = { ...(format === 'ovf' ? { ovf: text } : { proxmoxConfig: text }), files }
  return { archive, descriptor, preview: await previewImport(descriptor) }
}

/** Describes the VM in the selected files before anything is uploaded. Throws a sentence for the user. */
export async function readExportedVm(selected: readonly File[]): Promise<ExportedVm> {
  const [ovf, ...moreOvfs] = selected.filter(isOvf)
  const others = selected.filter(file => !isOvf(file))
  if (moreOvfs.length > 0) throw new Error('Choose the files of one VM at a time.')
  if (ovf !== undefined) return await readOvf(ovf, others)
  // Proxmox puts a log and notes beside each backup.
  const [archive, ...more] = others.filter(({ name }) => others.length === 1 || !/\.(log|notes)$/i.test(name))
  if (archive === undefined || more.length > 0) {
    throw new Error('Choose one OVA or Proxmox backup, or an OVF together with its disks.')
  }
  return await readArchive(archive)
}
