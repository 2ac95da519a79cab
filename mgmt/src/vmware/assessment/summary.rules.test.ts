import { expect, it } from 'vitest'
import type { InventoryVm } from '../inventory.schema.ts'
import { demoInventory } from '../sources/estate.sim.ts'
import type { VmwareCapacity } from './assessment.schema.ts'
import { assessmentCsv } from './csv.rules.ts'
import { storageFit } from './fit.rules.ts'
import { summarise } from './summary.rules.ts'
import { vmAssessor } from './vm.rules.ts'

const GIB = 2 ** 30
const inventory = demoInventory()
/** It runs, and uses 4 of 16 GiB. */
const web = inventory.vms[0] ?? expect.fail('no VM')
const assess = (changed: Partial<InventoryVm>) => vmAssessor(inventory)({ ...web, ...changed })
const pool = { id: 'nas', name: 'nas', isShared: true, isSystemDisk: false, isThick: false, freeBytes: 100 * GIB }
/** 1 GiB is its own. */
const host = (forVmsGiB: number, more = {}) => ({
  id: 'a',
  name: 'a',
  problem: null,
  threads: 8,
  memoryMiB: (forVmsGiB + 1) * 1024,
  givenCpus: 0,
  givenMemoryMiB: 0,
  ...more,
})
const summaryOf = (vms: Partial<InventoryVm>[], hosts: VmwareCapacity['hosts'], pools = [pool]) =>
  summarise({ ...inventory, readAt: null, vms: vms.map(assess) }, { hosts, pools }, {})

it.each([
  [[8, 8], [host(8), host(8), host(8)], 'fit, even with one host failed.'],
  [[8], [host(8), host(8)], 'has a witness'],
  [[8], [host(8)], 'no other host can take over'],
  [[5, 5, 5], [host(8), host(8), host(8)], 'not with one host failed'],
  [[8, 8, 8], [host(8), host(64), host(8)], 'not with one host failed'],
  [[8, 8], [host(9, { givenMemoryMiB: 512 }), host(8), host(8)], 'not with one host failed'],
  [[8, 8], [host(8), host(8), host(8, { problem: 'is not responding' })], 'not with one host failed'],
  [[9], [host(8), host(8), host(8)], 'the hosts are too small'],
])('places VMs of %j GiB (%#)', (sizes, hosts, verdict) => {
  const vms = sizes.map(size => ({ memoryMiB: size * 1024 }))
  expect(summaryOf(vms, hosts).verdict).toContain(verdict)
})

it('counts the storage of VMs that are off or blocked, and nothing of the agents of vSphere', () => {
  const vms = [{ power: 'off' as const }, { isFaultTolerant: true }, { managedBy: 'com.vmware.vim.eam' }]
  expect(summaryOf(vms, [host(8), host(8)], [{ ...pool, isShared: false }])).toMatchObject({
    verdict: expect.stringMatching(/^1 of 2 VMs can be imported.*on local storage cannot restart/),
    fit: [{ needed: 2 * GIB }, {}, { needed: 2 }, { needed: 8 * GIB }],
    copy: { seconds: 82, largest: { seconds: 41 } },
  })
})

it('a thick pool needs the whole size, and unmapped disks get only what is left', () => {
  const disk = { ref: '', label: '', sizeBytes: 150 * GIB, usedBytes: 60 * GIB }
  const disks = [{ ...disk, poolId: 'nas' }, { ...disk, poolId: 'lun' }, disk]
  expect(storageFit(disks, [pool, { ...pool, id: 'lun', isThick: true }]).fit).toMatchObject([
    { status: 'passed', needed: 60 * GIB },
    { status: 'failed', needed: 150 * GIB },
    { status: 'failed', available: 40 * GIB },
  ])
})

it.each<[Partial<InventoryVm>, string, string]>([
  [{ cpus: 256 }, 'blocked', 'limits'],
  [{ isAccessible: false }, 'blocked', 'inaccessible'],
  [{ guestName: 'Apple macOS 12 (64-bit)' }, 'review', 'boot'],
  [{ guestName: 'Microsoft Windows Server 2022 (64-bit)' }, 'review', 'boot'],
  [{ guestName: 'Red Hat Enterprise Linux 7 (64-bit)', firmware: 'uefi' }, 'review', 'boot'],
  [{ managedBy: 'com.veeam.backup' }, 'review', 'vsphere'],
  [{ power: 'suspended' }, 'review', 'suspended'],
])('%j is %s', (changed, status, code) => {
  expect(assess(changed)).toMatchObject({ status, findings: [{ code }] })
})

it('names stay text in a spreadsheet', () => {
  expect(assessmentCsv([assess({ name: '=SUM("a")' })], 100)).toContain(`\r\n"'=SUM(""a"")","vm-101","ready"`)
})
