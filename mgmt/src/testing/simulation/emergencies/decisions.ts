import type { StoredVm } from '../../../vms/vm.store.ts'

/** Each change of a VM appends its number to the description, so a record shows which changes it contains. */
export const withChange = ({ config }: StoredVm, change: number) => ({
  ...config,
  description: `${config.description} ${change}`,
})

interface Decided {
  readonly name: string
  readonly changes: number[]
  /** `maybe`: the outcome of its deletion is unknown. */
  isDeleted: boolean | 'maybe'
}

type Inventory = { find(id: string): StoredVm | undefined }

/** What the cluster has acknowledged for each VM. It has to hold in the end, unless an administrator was told otherwise. */
export function createDecisions() {
  const vms = new Map<string, Decided>()

  const whyUndone = (id: string, inventory: Inventory): string | undefined => {
    const [decided, vm] = [vms.get(id), inventory.find(id)]
    if (decided === undefined) return undefined
    if (vm === undefined) return decided.isDeleted === false ? `${decided.name} has disappeared` : undefined
    if (decided.isDeleted === true) return `${decided.name} was deleted, and is back`
    const lost = decided.changes.filter(change => !vm.config.description.split(' ').includes(String(change)))
    return lost.length === 0 ? undefined : `${decided.name} has lost change ${lost.join(', ')}`
  }

  return {
    created: ({ id, name }: StoredVm) => void vms.set(id, { name, changes: [], isDeleted: false }),
    changed: (id: string, change: number) => void vms.get(id)?.changes.push(change),
    deleted: (id: string, isDeleted: Decided['isDeleted']) => void Object.assign(vms.get(id) ?? {}, { isDeleted }),
    /** An alert has reported a conflict, or an administrator has accepted a loss. */
    release: (id: string) => void vms.delete(id),
    /** The VMs of which this inventory lacks a decision. */
    undoneIn: (inventory: Inventory) =>
      [...vms.keys()].flatMap(id => {
        const reason = whyUndone(id, inventory)
        return reason === undefined ? [] : [{ id, reason }]
      }),
  }
}
export type Decisions = ReturnType<typeof createDecisions>
