import { expect, it } from 'vitest'
import type { Task, Vm } from '../../../mgmt/api-types.ts'
import { KINDS } from '../search/kinds.ts'
import { FIXED, helpItems, searchItems, shortened, snapshotItem, tagItems, taskItem } from './palette-items.ts'

const itemsOf = (path: string, resources: { id: string; name: string }[]) =>
  KINDS.find(kind => kind.path === path)?.query.select(resources) ?? []
const volumes = (names: string[]) =>
  itemsOf(
    '/volumes',
    names.map((name, id) => ({ id: `0123abc${id}`, name })),
  )
const items = [...volumes(['backup-web', 'web-1', 'web-2', 'web-3']), ...FIXED]
const found = (query: string) => searchItems(items, query).map(item => item.label)

it('finds entries by words in any order, names that begin with them first', () => {
  expect(found('WEB')).toEqual(['web-1', 'web-2', 'web-3', 'backup-web'])
  expect(found('machine create')).toEqual(['Create virtual machine'])
  expect(found('0123abc2')).toEqual(['web-2'])
  expect(found('nothing like it')).toEqual([])
})

it('finds VMs by tag and by address, and links from a tag to its VMs', () => {
  const cloudInit = { hostName: 'till.example' }
  const config = { tags: ['shop'], nics: [{ mac: '52:54:00:00:00:07' }], description: 'Cash desk', cloudInit }
  const vm = { id: 'id-1', name: 'web-9', config, state: { addresses: ['192.0.2.7'] } } as unknown as Vm
  const all = [...itemsOf('/vms', [vm]), ...tagItems([vm, vm])]
  for (const query of ['192.0.2.7', '52:54:00:00:00:07', 'cash', 'till.ex'])
    expect(searchItems(all, query).map(item => item.label)).toEqual(['web-9'])
  expect(searchItems(all, 'shop').map(item => item.run)).toEqual([{ href: '/vms?tag=shop' }, { href: '/vms/id-1' }])
})

it('finds pools, tasks, snapshots and sections of the manual, and links to them', () => {
  const sections = [{ title: 'Schedule', anchor: 'schedule' }]
  const all = [
    ...itemsOf('/pools', [{ id: 'p', name: 'daily-1' }]),
    taskItem({ id: 't', title: 'Start daily-2', status: 'failed' } as Task),
    snapshotItem({ id: 's', name: 'Daily', vmId: 'v', vmName: 'web-1', createdAt: '' }),
    ...helpItems([{ name: 'virtual-machines', title: 'Virtual machines', sections }]),
  ]
  const targets = (query: string) => searchItems(all, query).map(item => [item.detail, item.run])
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

it('shows a few of each group, and offers the others', () => {
  const shown = (length: number, expanded?: string) => shortened(volumes(Array(length).fill('web')), 'web', expanded)
  expect(shown(6)).toHaveLength(6)
  expect(shown(10).slice(6)).toMatchObject([{ label: 'Show all 10', run: { expand: 'Volumes' } }])
  expect(shown(10, 'Volumes')).toHaveLength(10)
  expect(shown(500).slice(6)).toMatchObject([{ label: 'Show all 500', run: { href: '/volumes?q=web' } }])
})

it('has no two entries with the same target in a group', () => {
  const keys = FIXED.map(item => `${item.group} ${item.id}`)
  expect(new Set(keys).size).toBe(keys.length)
})
