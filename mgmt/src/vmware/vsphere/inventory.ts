import type { Inventory, InventoryVm } from '../inventory.schema.ts'
import { SourceError } from '../sources/source.errors.ts'
import type { VmwareProduct } from '../sources/source.schema.ts'
import { type DataObject, Ref } from './data-object.ts'
import { describeEstate, ESTATE_PROPERTIES, type Estate, networkWithoutVlan } from './estate.rules.ts'
import type { Session } from './session.ts'
import { readTags } from './tags.ts'
import { VM_PROPERTIES, vmOf } from './vm.rules.ts'

/** A wave reads one VM after another, and what surrounds them rarely changes. */
const ESTATE_AGE_MS = 60_000

export const vmRef = (id: string): Ref => new Ref('VirtualMachine', id)

export async function readProduct(session: Session, signal: AbortSignal): Promise<VmwareProduct> {
  const { content, isVcenter } = await session.login(signal)
  return {
    type: isVcenter ? 'vcenter' : 'esxi',
    name: content.text('about.fullName'),
    version: content.text('about.version'),
  }
}

export function createInventoryReader(session: Session) {
  let recent: Estate | undefined

  async function readEstate(signal: AbortSignal): Promise<Estate> {
    const estate = new Map<string, DataObject>()
    for (const [type, paths] of Object.entries(ESTATE_PROPERTIES))
      for (const object of await session.list(type, paths, each => each, signal)) estate.set(object.value, object)
    recent = estate
    setTimeout(() => {
      if (recent === estate) recent = undefined
    }, ESTATE_AGE_MS).unref()
    return estate
  }

  /** Returns why the tags are missing, if they are. VMs can be imported without them. */
  async function addTags(vms: InventoryVm[], signal: AbortSignal): Promise<string[]> {
    try {
      const tags = await readTags(
        session,
        vms.map(({ ref }) => ref),
        signal,
      )
      for (const vm of vms) vm.tags = tags.get(vm.ref) ?? []
      return []
    } catch (error) {
      if (error instanceof SourceError) return [`Tags could not be read, and are not imported. ${error.message}`]
      throw error
    }
  }

  async function inventory(signal: AbortSignal): Promise<Inventory> {
    const estate = await readEstate(signal)
    // Parsed texts are slices of the response, and would keep all of it in memory.
    const vms = await session.list('VirtualMachine', VM_PROPERTIES, vm => structuredClone(vmOf(vm, estate)), signal)
    const notChecked = await addTags(vms, signal)
    const described = structuredClone(describeEstate(estate))
    // An adapter can be in a port group that has been deleted, or that the user cannot see.
    const unknown = new Set(vms.flatMap(({ nics }) => nics.flatMap(nic => nic.networkRef ?? [])))
    for (const { ref } of described.networks) unknown.delete(ref)
    for (const ref of unknown) described.networks.push(networkWithoutVlan('unknown', ref, ref))
    return { product: (await readProduct(session, signal)).name, vms, ...described, notChecked }
  }

  const withoutTags = async (vmId: string, signal: AbortSignal): Promise<InventoryVm> =>
    vmOf(await session.read(vmRef(vmId), VM_PROPERTIES, signal), recent ?? (await readEstate(signal)))

  async function vm(vmId: string, signal: AbortSignal): Promise<InventoryVm> {
    const found = await withoutTags(vmId, signal)
    await addTags([found], signal)
    return found
  }

  return { inventory, vm, withoutTags }
}
