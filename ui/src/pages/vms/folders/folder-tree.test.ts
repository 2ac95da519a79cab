import { expect, it } from 'vitest'
import type { Folder } from '../../../../../mgmt/api-types.ts'
import { folderNodes, outside } from './folder-tree.ts'

const folder = (id: string, parentId: string | null = null) => ({ id, parentId, name: id }) as Folder
const vm = (folderId?: string | null) => ({ config: { folderId } })
const folders = [folder('shop-10'), folder('shop-2'), folder('web', 'shop-2'), folder('lost', 'gone')]
const vms = [vm('web'), vm('web'), vm('shop-2'), vm(null), vm(), vm('gone')]

it('counts all VMs in a folder, and shows a folder whose parent is gone at the top', () => {
  expect(folderNodes(folders, vms)).toMatchObject([
    { folder: { id: 'lost' }, count: 0 },
    { folder: { id: 'shop-2' }, count: 3, vms: [vm('shop-2')], inner: [{ folder: { id: 'web' }, count: 2 }] },
    { folder: { id: 'shop-10' }, count: 0 },
  ])
  expect(outside(vms, folders)).toHaveLength(3)
})
