import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ExportQuery } from '../../storage/export/export.schema.ts'
import type { VmService } from '../vm.service.ts'
import { ImportPreview, ImportPreviewRequest, VmImportRequest } from './import.schema.ts'

/** A descriptor of 4 MiB, escaped as JSON. */
const PREVIEW_BYTES = 6 * 1024 * 1024

/** Import of VMs from other products, and export for them. */
export function importRoutes(service: Pick<VmService, 'previewImport' | 'import' | 'importFrom' | 'export'>): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    route('POST /vms/actions/preview-import', {
      operationId: 'previewVmImport',
      summary: 'Preview a VM import: what is kept and what changes',
      body: ImportPreviewRequest,
      response: ImportPreview,
      permission: 'vms:write',
      sites: 'open',
      members: 'any',
      audit: 'vm.preview-import',
      bodyLimit: PREVIEW_BYTES,
      run: ({ body, by }) => service.previewImport(body, by),
    })

    task('POST /vms/:id/actions/export', {
      operationId: 'exportVm',
      summary: 'Export a powered-off VM as OVA, for download from `/exports`',
      query: ExportQuery,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.export',
      run: async ({ id, query, by }) => {
        const { task, exportId } = await service.export(id, by, query.poolId)
        return { task, resourceId: exportId }
      },
    })

    task('POST /vms/actions/import', {
      operationId: 'importVm',
      summary: 'Create a VM from an OVA, a VMware folder or a Proxmox backup',
      description:
        'Upload the archive like an image, but do not complete the upload: this request consumes it. Pack an OVF or a .vmx file and its disks with `tar` first. With `url`, the host downloads the archive; the response then contains no VM, and the task finishes when the VM is created.',
      body: VmImportRequest,
      permission: 'vms:write',
      sites: 'open',
      members: 'new',
      audit: 'vm.import',
      run: async ({ body, by }) => {
        const { url, checksum, uploadId, ...wanted } = body
        if (url !== undefined) return await service.importFrom({ url, checksum }, wanted, by)
        const { task, vmId } = await service.import({ ...wanted, uploadId: uploadId ?? '' }, by)
        return { task, resourceId: vmId }
      },
    })
  }
}
