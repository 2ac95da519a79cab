import { expect, it } from 'vitest'
import type { Task, Vm } from '../../../mgmt/api-types.ts'
import {
  FIXED,
  helpItems,
  resourceItem,
  searchItems,
  snapshotItem,
  tagItems,
  taskItem,
  vmItem,
} from './palette-items.ts'

const items = [
  ...['backup-web', 'web-1', 'web-2', 'web-3'].map((name, id) => resourceItem('vms', { id: `id-${id}`, name })),
  ...FIXED,
]
const found = (query: string, limit = 10) => searchItems(items, query, limit).map(item => item.label)

it('finds entries by words in any order, names that begin with them first', () => {
  expect(found('WEB')).toEqual(['web-1', 'web-2', 'web-3', 'backup-web'])
  expect(found('machine create')).toEqual(['Create virtual machine'])
  expect(found('id-2')).toEqual(['web-2'])
  expect(found('nothing like it')).toEqual([])
})

it('finds VMs by tag and by address, and links from a tag to its VMs', () => {
  const cloudInit = { hostName: 'till.example' }
  const config = { tags: ['shop'], nics: [{ mac: '52:54:00:00:00:07' }], description: 'Cash desk', cloudInit }
  const vm = { id: 'id-1', name: 'web-9', config, state: { addresses: ['192.0.2.7'] } } as unknown as Vm
  const all = [vmItem(vm), ...tagItems([vm, vm])]
  for (const query of ['192.0.2.7', '52:54:00:00:00:07', 'cash', 'till.ex'])
    expect(searchItems(all, query, 5).map(item => item.label)).toEqual(['web-9'])
  expect(searchItems(all, 'shop', 5).map(item => item.run)).toEqual([{ href: '/vms?tag=shop' }, { href: '/vms/id-1' }])
})

it('finds pools, tasks, snapshots and sections of the manual, and links to them', () => {
  const sections = [{ title: 'Schedule', anchor: 'schedule' }]
  const all = [
    resourceItem('pools', { id: 'p', name: 'daily-1' }),
    taskItem({ id: 't', title: 'Start daily-2', status: 'failed' } as Task),
    snapshotItem({ id: 's', name: 'Daily', vmId: 'v', vmName: 'web-1', createdAt: '' }),
    ...helpItems([{ name: 'virtual-machines', title: 'Virtual machines', sections }]),
  ]
  const targets = (query: string) => searchItems(all, query, 5).map(item => [item.detail, item.run])
  expect(targets('daily')).toEqual([
    ['web-1', { href: '/vms/v?tab=snapshots' }],
    [undefined, { href: '/pools/p' }],
    ['Failed', { href: '/tasks?task=t' }],
  ])
  expect(targets('virtual schedule')).toEqual([['Virtual machines', { href: '/help/virtual-machines#schedule' }]])
})

it.each([
  ['cluster', 'Cluster'],
  ['DRS', 'Load balancing'],
  ['ha', 'High availability'],
  ['datastore', 'Storage pools'],
  ['networking', 'Networks'],
  ['activity', 'Tasks'],
  ['proxy', 'Downloads'],
  ['password', 'Profile'],
])('finds the page for "%s"', (query, page) => expect(found(query)[0]).toBe(page))

it('shows a few of each group', () => {
  expect(found('web', 2)).toEqual(['web-1', 'web-2'])
})

it('has no two entries with the same target in a group', () => {
  const keys = FIXED.map(item => `${item.group} ${item.id}`)
  expect(new Set(keys).size).toBe(keys.length)
})
