import { expect, it } from 'vitest'
import type { Folder } from '../../../../../mgmt/api-types.ts'
import { outside, treeRows } from './folder-tree.ts'

const folder = (id: string, parentId: string | null = null) => ({ id, parentId, name: id }) as Folder
const vm = (folderId?: string | null) => ({ config: { folderId } })
const folders = [folder('shop-10'), folder('shop-2'), folder('web', 'shop-2'), folder('lost', 'gone')]
const vms = [vm('web'), vm('web'), vm('shop-2'), vm(null), vm(), vm('gone')]

it('counts all VMs in a folder, and shows the content of expanded ones', () => {
  const shown = (...open: string[]) =>
    treeRows(folders, vms, new Set(open)).map(row => `${row.depth} ${row.folder.id} ${row.vms} ${row.hasInner}`)
  expect(shown()).toEqual(['0 lost 0 false', '0 shop-2 3 true', '0 shop-10 0 false'])
  expect(shown('shop-2')).toEqual(['0 lost 0 false', '0 shop-2 3 true', '1 web 2 false', '0 shop-10 0 false'])
  expect(outside(vms, folders)).toHaveLength(3)
})
