import type { Requestor } from '../../core/api/ports.ts'
import { asRequest, type VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import type { VmContext } from '../vm.context.ts'
import type { ImportPreview, ImportPreviewRequest } from './import.schema.ts'
import { inTurnOfUser, planInSandbox } from './planning.ts'
import { type Owners, reportOf } from './report.rules.ts'

/** The VMs of the whole cluster, apart from `exceptId`. */
export function ownersIn({ records }: Pick<VmContext, 'records'>, exceptId?: string): Owners {
  const vms = [...records.complete()].filter(({ id }) => id !== exceptId)
  return {
    ofMac: mac => vms.find(({ config }) => config.nics.some(nic => nic.mac === mac))?.name,
    ofUuid: uuid => vms.find(({ id, config }) => (config.biosUuid ?? id) === uuid)?.name,
  }
}

async function descriptorOf({ tools }: Pick<VmContext, 'tools'>, request: ImportPreviewRequest): Promise<VmDescriptor> {
  const { archives } = tools.storage
  const { ovf, vmx, proxmoxConfig = '', files, fileDetails, uploadId, url, head } = request
  if (uploadId !== undefined) return (await archives.open(uploadId)).descriptor
  if (url !== undefined) return await archives.describeUrl(url)
  if (head !== undefined) return await archives.describeHead(Buffer.from(head, 'base64'))
  if (ovf !== undefined) return { format: 'ovf', text: ovf, files, fileDetails }
  if (vmx !== undefined) return { format: 'vmx', text: vmx, files, fileDetails }
  return { format: 'proxmox', text: proxmoxConfig, files }
}

function availability(values: readonly (string | undefined)[], ownerOf: (value: string) => string | undefined) {
  const stated = values.flatMap(value => value ?? [])
  if (stated.length === 0) return 'absent'
  return stated.some(value => ownerOf(value) !== undefined) ? 'in-use' : 'free'
}

/** What an import would do; nothing is changed. */
export async function previewImport(
  context: Pick<VmContext, 'core' | 'records' | 'tools'>,
  request: ImportPreviewRequest,
  by: Requestor,
): Promise<ImportPreview> {
  const descriptor = await inTurnOfUser(by.name, () => descriptorOf(context, request))
  const plan = await planInSandbox(context.core, { descriptor, request }, by)
  const { source, name, description, cpus, sockets, memoryMiB, firmware, secureBoot } = plan
  const owners = ownersIn(context)
  const wasSent = (request.ovf ?? request.vmx ?? request.proxmoxConfig) !== undefined
  return {
    name,
    description,
    guestType: plan.guest.type,
    cpus,
    sockets,
    memoryMiB,
    firmware,
    secureBoot,
    tpm: source.tpm,
    disks: plan.disks.map(({ source: { file, sizeBytes }, bus }) => ({ file: file?.name ?? null, sizeBytes, bus })),
    nics: plan.nics.map(({ source: { network }, model }) => ({ network, model })),
    deploymentOptions: source.deploymentOptions,
    deploymentOption: source.deploymentOption,
    identity: {
      macAddresses: availability(
        source.nics.map(({ mac }) => mac),
        owners.ofMac,
      ),
      biosUuid: availability([source.identity.biosUuid], owners.ofUuid),
    },
    neededFiles: plan.files.needed,
    report: reportOf(plan, owners),
    ...(!wasSent && { descriptor: asRequest(descriptor) }),
  }
}
