import { ApiError } from '../../core/api/errors.ts'
import { readPciUse } from '../../system/machine/pci.ts'
import { parseDomain } from '../domain-xml/parse.ts'

/** Throws `illegal_state` before a VM takes a device that the host itself needs. */
export async function refuseNeededDevices(xml: string): Promise<void> {
  if (xml.includes('<hostdev')) await checkPciDevices(parseDomain(xml).hardware.options.pciDevices ?? [])
}

export async function checkPciDevices(pciDevices: readonly string[]): Promise<void> {
  if (pciDevices.length === 0) return
  const useOf = await readPciUse()
  for (const address of pciDevices) {
    const { iommuGroup, usedBy } = useOf(address)
    if (usedBy !== null)
      throw new ApiError('illegal_state', `The host uses PCI device ${address} for ${usedBy}. Remove it from the VM.`)
    if (iommuGroup === null) {
      const reason = 'it does not exist, or the IOMMU (VT-d or AMD-Vi) is disabled in the host firmware'
      throw new ApiError('illegal_state', `The PCI device ${address} cannot be passed through: ${reason}.`)
    }
  }
}
