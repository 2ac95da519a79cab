import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ExportQuery } from '../../storage/export/export.schema.ts'
import type { VmService } from '../vm.service.ts'
import { ImportPreview, ImportPreviewRequest, VmImportRequest } from './import.schema.ts'

const tags = ['vms']
/** A descriptor of 4 MiB, escaped as JSON. */
const PREVIEW_BYTES = 6 * 1024 * 1024

/** Import of VMs from other products, and export for them. */
export function importRoutes(service: Pick<VmService, 'previewImport' | 'import' | 'importFrom' | 'export'>): Routes {
  return api => {
    const previews = [
      {
        action: 'preview-import',
        operationId: 'previewVmImport',
        summary: 'Preview a VM import: what is kept and what changes',
        deprecated: false,
      },
      { action: 'read-ovf', operationId: 'readOvf', summary: 'Former name of `preview-import`', deprecated: true },
    ]
    for (const { action, ...described } of previews) {
      api.post(
        `/vms/actions/${action}`,
        {
          schema: { tags, ...described, body: ImportPreviewRequest, response: { 200: ImportPreview } },
          bodyLimit: PREVIEW_BYTES,
          config: { permission: 'vms:write', audit: `vm.${action}` },
        },
        async request => await service.previewImport(request.body, { name: request.principal?.name ?? 'unknown' }),
      )
    }

    api.post(
      '/vms/:id/actions/export',
      {
        schema: {
          operationId: 'exportVm',
          tags,
          summary: 'Export a powered-off VM as OVA, for download from `/exports`',
          params: IdParams,
          querystring: ExportQuery,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.export' },
      },
      async (request, reply) => {
        const by = { name: request.principal?.name ?? 'unknown' }
        const { task, exportId } = await service.export(request.params.id, by, request.query.poolId)
        return accepted(reply, task, exportId)
      },
    )

    api.post(
      '/vms/actions/import',
      {
        schema: {
          operationId: 'importVm',
          tags,
          summary: 'Create a VM from an OVA, a VMware folder or a Proxmox backup',
          description:
            'Upload the archive like an image, but do not complete the upload: this request consumes it. Pack an OVF or a .vmx file and its disks with `tar` first. With `url`, the host downloads the archive; the response then contains no VM, and the task finishes when the VM is created.',
          body: VmImportRequest,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.import' },
      },
      async (request, reply) => {
        const by = { name: request.principal?.name ?? 'unknown' }
        const { url, checksum, uploadId, ...wanted } = request.body
        if (url !== undefined) return accepted(reply, await service.importFrom({ url, checksum }, wanted, by))
        const { task, vmId } = await service.import({ ...wanted, uploadId: uploadId ?? '' }, by)
        return accepted(reply, task, vmId)
      },
    )
  }
}
