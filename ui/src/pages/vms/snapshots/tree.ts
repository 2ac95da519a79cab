import type { Snapshot } from '../../../../../mgmt/api-types.ts'

/** A line of the tree. Null is the current state of the VM. */
export type TreeRow = { snapshot: Snapshot | null; depth: number }

/**
 * The snapshots as lines, oldest first. The ancestors of the current state stay at the left; only other branches are
 * indented, so that a long history still fits the page.
 */
export function treeRows(snapshots: readonly Snapshot[], currentId: string | null): TreeRow[] {
  const byId = new Map(snapshots.map(snapshot => [snapshot.id, snapshot]))
  const parentOf = ({ config }: Snapshot) =>
    config.parentId !== null && byId.has(config.parentId) ? config.parentId : null
  const ancestorsOfCurrent = new Set<string>()
  for (let at = byId.get(currentId ?? ''); at && !ancestorsOfCurrent.has(at.id); at = byId.get(parentOf(at) ?? ''))
    ancestorsOfCurrent.add(at.id)

  const rows: TreeRow[] = []
  const add = (parentId: string | null, depth: number) => {
    const children = snapshots.filter(each => parentOf(each) === parentId)
    const hasCurrent = parentId === (byId.has(currentId ?? '') ? currentId : null)
    const main = hasCurrent ? undefined : (children.find(each => ancestorsOfCurrent.has(each.id)) ?? children.at(-1))
    for (const child of children.filter(each => each !== main)) {
      const inner = parentId === null ? depth : depth + 1
      rows.push({ snapshot: child, depth: inner })
      add(child.id, inner)
    }
    if (hasCurrent) rows.push({ snapshot: null, depth })
    if (main === undefined) return
    rows.push({ snapshot: main, depth })
    add(main.id, depth)
  }
  add(null, 0)
  return rows
}

/** The lines of a row: `lanes[n]` says whether a line passes down through it at depth n. */
export type Lines = { lanes: boolean[]; from: 'above' | 'left' | null; continues: boolean }

/** How each row is joined to its parent, which is above it in the same lane or in the one to its left. */
export function treeLines(rows: readonly TreeRow[], currentId: string | null): Lines[] {
  const lines = rows.map(({ depth }): Lines => ({ lanes: Array(depth).fill(false), from: null, continues: false }))
  rows.forEach(({ snapshot, depth }, index) => {
    const parentId = snapshot ? snapshot.config.parentId : currentId
    const above = rows.findIndex(row => row.snapshot?.id === parentId)
    const [parent, own, ofParent] = [rows[above], lines[index], lines[above]]
    if (!parent || !own || !ofParent) return
    own.from = parent.depth === depth ? 'above' : 'left'
    ofParent.continues = true
    for (const between of lines.slice(above + 1, index)) between.lanes[parent.depth] = true
  })
  return lines
}
