import type { MouseEvent, ReactNode } from 'react'
import type { Vm } from '../../../mgmt/api-types.ts'
import type { Dragged } from '../pages/vms/folders/drag.ts'

/** What a row of the tree shows and does. */
export type Entry = {
  label: string
  href: string
  count?: number | undefined
  isCurrent: boolean
  /** A control at the right. */
  menu?: ((tabIndex: number) => ReactNode) | undefined
  /** What dragging the row moves. */
  dragged?: Dragged
  onDrop?: ((what: Dragged) => void) | undefined
  onMenu?: ((at: MouseEvent) => void) | undefined
}

/** A folder, host, pool or network, with what is directly in it. */
export type Branch = Entry & { id: string; vms: readonly Vm[]; branches?: readonly Branch[] }

/** A branch, or one of its VMs. */
export type Row = { branch: Branch; vm?: Vm; depth: number }

/** The tree as a flat list: each open branch is followed by its branches, and then by its VMs. */
export const rowsOf = (branches: readonly Branch[], open: ReadonlySet<string>, depth = 0): Row[] =>
  branches.flatMap(branch => {
    if (!open.has(branch.id)) return { branch, depth }
    const vms = branch.vms.map(vm => ({ branch, vm, depth: depth + 1 }))
    return [{ branch, depth }, ...rowsOf(branch.branches ?? [], open, depth + 1), ...vms]
  })

/** The ids of the branches that have to be open to show a VM, or else the current branch. Open ones are preferred. */
export function wayTo(
  branches: readonly Branch[],
  vmId: string | undefined,
  open: ReadonlySet<string>,
): string[] | undefined {
  const ways = branches.flatMap(branch => {
    if (branch.isCurrent) return [[]]
    const below = branch.vms.some(({ id }) => id === vmId) ? [] : wayTo(branch.branches ?? [], vmId, open)
    return below ? [[branch.id, ...below]] : []
  })
  return ways.find(way => way.every(id => open.has(id))) ?? ways[0]
}
