import { randomBytes } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { type PeerVm, startVspherePeer, type VspherePeer } from '../../../../tests/lib/vsphere/peer.ts'
import { buildVsphereSimulator } from '../../../../tests/lib/vsphere/simulator.ts'
import { noFaults } from '../../../../tests/lib/vsphere/state.ts'
import { Ref } from '../vsphere/data-object.ts'
import { vmRef } from '../vsphere/inventory.ts'
import { DISK_BYTES, expectFailure, exported, signal, sourceContract } from './source.contract.ts'
import type { SourceConnection } from './source.driver.ts'
import { createVsphereDriver } from './source.driver.vsphere.ts'

const DATA = randomBytes(2 ** 18)
let peer: VspherePeer
let source: SourceConnection
let vm: PeerVm
let vms = 0

beforeAll(async () => void (await buildVsphereSimulator()), 1_800_000)

function usePeer(model: string): void {
  beforeAll(async () => {
    peer = await startVspherePeer({ model })
  })
  afterAll(() => peer.close())
}

function useStoppedVm(): void {
  beforeEach(async () => {
    vm = await peer.addVm({ name: `stopped-${++vms}`, disks: [DATA.length], power: 'off' })
    vm.disks[0]?.write(0, DATA)
    source = createVsphereDriver().connect(peer.config)
    peer.requests.length = 0
  })
  afterEach(async () => {
    Object.assign(peer.faults, noFaults())
    await source.close()
    expect(peer.leases()).toEqual([])
  })
}

const requested = (pattern: RegExp) => peer.requests.filter(({ name }) => pattern.test(name))
const problems = async (connection = source) =>
  (await connection.check(signal)).filter(({ status }) => status !== 'passed')

async function exportsIntact(): Promise<boolean> {
  await using lease = await source.exportDisks(vm.ref, null, signal)
  return (await exported(lease, 2000)).equals(DATA)
}

/** Returns a function that reads the disk, and tells whether it is intact. */
async function openFlat(until = signal) {
  const disk = await source.openFlatDisk(vm.ref, 2000, until)
  return async () => Buffer.concat(await disk.read(0, DATA.length, new DisposableStack())).equals(DATA)
}

describe.each(['vcenter', 'esxi'])('the contract on %s', model => {
  usePeer(model)
  sourceContract(async () => {
    const { ref, disks } = await peer.addVm({
      name: `Büro & co #${++vms}`,
      disks: [DISK_BYTES, DISK_BYTES],
      addresses: ['192.0.2.7/24', 'fe80::1/64'],
    })
    return {
      driver: createVsphereDriver(),
      config: peer.config,
      vmId: ref,
      write: (key, offset, data) => disks[key - 2000]?.write(offset, data),
    }
  })
})

describe('a vCenter', () => {
  usePeer('vcenter')
  useStoppedVm()

  it('gets nothing with another certificate, and a wrong password only once', async () => {
    const connect = (change: object) => createVsphereDriver().connect({ ...peer.config, ...change })
    await expectFailure(connect({ fingerprint: '' }).inventory(signal), 'certificate')
    expect(peer.requests).toEqual([])
    const wrong = connect({ password: 'wrong' })
    for (const _ of [1, 2])
      await expectFailure(Promise.all([wrong.inventory(signal), wrong.vm(vm.ref, signal)]), 'login')
    expect(requested(/Login|session/)).toHaveLength(1)
  })

  it('is read in pages, and from the first one again when the session ends in between', async () => {
    Object.assign(peer.faults, { pageSize: 5, vmCopies: 12 })
    const all = (await source.inventory(signal)).vms.map(({ ref }) => ref)
    expect(new Set(all.filter(ref => ref.startsWith(`${vm.ref}-`))).size).toBe(11)
    const pages = requested(/Continue/).length
    peer.faults.before = name =>
      /Continue/.test(name) && requested(/Continue/).length === pages + 2 && peer.sessions.clear()
    expect((await source.inventory(signal)).vms.map(({ ref }) => ref).sort()).toEqual(all.sort())
    expect(requested(/Login/)).toHaveLength(2)
  })

  it('yields folders, resource pools, trunks, rules and tags', async () => {
    const { session, forward } = peer.simulator
    const named = async (type: string, name: string) =>
      (await session.list(type, ['name'], each => each, signal)).find(each => each.text('name') === name)?.ref ??
      new Ref(type, name)
    const folder = await session.call('CreateFolder', await named('Folder', 'vm'), { name: 'R%2fD' }, signal)
    await session.task('MoveIntoFolder_Task', folder.ref, { list: vmRef(vm.ref) }, signal)
    const vlan = { _type: 'VmwareDistributedVirtualSwitchTrunkVlanSpec', vlanId: { start: 0, end: 20 } }
    const group = { name: 'DC0_DVPG0', defaultPortConfig: { _type: 'VMwareDVSPortSetting', vlan } }
    await session.task('ReconfigureDVPortgroup_Task', await named('Network', group.name), { spec: group }, signal)
    const host = await named('HostSystem', 'DC0_C0_H0')
    const add = (_type: string, fields: object) => ({ operation: 'add', info: { _type, ...fields } })
    const spec = {
      _type: 'ClusterConfigSpecEx',
      rulesSpec: add('ClusterVmHostRuleInfo', {
        enabled: true,
        name: 'licence',
        vmGroupName: 'a',
        affineHostGroupName: 'b',
      }),
      groupSpec: [
        add('ClusterVmGroup', { name: 'a', vm: vmRef(vm.ref) }),
        add('ClusterHostGroup', { name: 'b', host }),
      ],
    }
    await session.task(
      'ReconfigureComputeResource_Task',
      await named('ComputeResource', 'DC0_C0'),
      { spec, modify: true },
      signal,
    )
    const headers: Record<string, string> = {
      authorization: `Basic ${Buffer.from(`${peer.config.user}:${peer.config.password}`).toString('base64')}`,
    }
    const post = async (path: string, body = {}) =>
      JSON.parse(
        (await text(await forward('POST', `/rest/com/vmware/cis/${path}`, headers, JSON.stringify(body)))) || '{}',
      ).value
    headers['vmware-api-session-id'] = await post('session')
    const category = await post('tagging/category', { create_spec: { name: 'env' } })
    const tag = await post('tagging/tag', { create_spec: { name: 'prod', category_id: category } })
    await post(`tagging/tag-association/id:${tag}?~action=attach`, { object_id: vmRef(vm.ref) })

    const inventory = await source.inventory(signal)
    expect(inventory.vms.find(({ ref }) => ref === vm.ref)).toMatchObject({
      datacenter: 'DC0',
      folder: ['R/D'],
      resourcePoolRef: null,
      tags: ['env:prod'],
    })
    expect(inventory.networks.find(({ name }) => name === group.name)).toMatchObject({
      vlan: null,
      trunk: [{ from: 1, to: 20 }],
    })
    expect(inventory.resourcePools).toMatchObject([{ name: 'DC0_C0_RP1', parentRef: null, cpuLimitMhz: null }])
    expect(inventory.rules).toMatchObject([
      { kind: 'on-hosts', isEnabled: true, vmRefs: [vm.ref], hostRefs: [host.id] },
    ])

    peer.faults.before = name => name.startsWith('/rest') && peer.faults.overloadedFor++
    expect((await source.inventory(signal)).notChecked).toEqual([expect.stringMatching(/^Tags .*503/)])
  })

  it('passes the check, and its host never sees the session or the password', async () => {
    expect(await problems()).toEqual([])
    const toHost = peer.requests.filter(({ server }) => server === 'esxi')
    expect(toHost.map(({ name }) => name.split('/')[1])).toEqual(['folder', 'folder', 'nfc'])
    expect(JSON.stringify(toHost)).not.toMatch(/soap_session|authorization/)
  })

  it('tells what is in the way of one VM, and recognises the one that runs the server', async () => {
    const reasons = async () =>
      Object.entries((await source.access(vm.ref, signal)).cannot).flatMap(([use, error]) =>
        error ? `${use} ${error.reason}` : [],
      )
    peer.faults.deniedPrivileges = ['VirtualMachine.Interact.PowerOn', 'Datastore.Browse']
    expect(await reasons()).toEqual(['powerOn privilege', 'readFiles privilege'])
    Object.assign(peer.faults, noFaults(), { down: ['esxi'], datastoreType: 'vsan' })
    expect(await reasons()).toEqual(['export unavailable', 'readFiles unsupported'])
    vm.addresses = ['127.0.0.1/8']
    await peer.setPower(vm, 'on')
    expect((await source.access(vm.ref, signal)).isServer).toBe(true)
  })

  it('shows by its revision that a VM with a constant content ID has run', async () => {
    vm.contentId = 'fffffffe'
    const before = await source.status(vm.ref, signal)
    for (const power of ['on', 'off'] as const) await peer.setPower(vm, power)
    const after = await source.status(vm.ref, signal)
    expect([after.contentIds, after.revision === before.revision]).toEqual([before.contentIds, false])
  })

  it('names missing privileges', async () => {
    peer.faults.deniedPrivileges = ['VApp.Export', 'Datastore.Browse']
    expect(await problems()).toMatchObject([
      { topic: 'privileges', status: 'failed', message: 'Add VApp.Export to the role of the user.' },
      { topic: 'privileges', status: 'warning', message: 'Add Datastore.Browse to the role of the user.' },
      { topic: 'files', message: expect.stringContaining('HTTP 403') },
      {
        topic: 'export',
        status: 'failed',
        message: expect.stringMatching(/Add VApp.Export.*"Permission was denied."/),
      },
    ])
  })

  it('relays the files of a host that cannot be reached, or at whose address another server responds', async () => {
    const hostAddresses = [{ host: '127.0.0.1', address: peer.config.address }]
    const findings = (text: string) =>
      ['host', 'export'].map(topic => ({ topic, status: 'failed', message: expect.stringContaining(text) }))
    expect(await problems(createVsphereDriver().connect({ ...peer.config, hostAddresses }))).toMatchObject(
      findings('different certificate'),
    )
    peer.faults.down = ['esxi']
    expect(await problems()).toMatchObject(findings('has failed'))
    expect(await (await openFlat())()).toBe(true)
  })

  it('reports broken transfers as temporary, and waits out a 503', async () => {
    const read = await openFlat()
    peer.faults.brokenTransfers = 2
    for (const transfer of [read, exportsIntact]) await expectFailure(transfer(), 'unavailable')
    for (const transfer of [read, exportsIntact]) {
      peer.faults.overloadedFor = 1
      expect(await transfer()).toBe(true)
    }
  })

  it('renews a lease, and notices its end', async () => {
    peer.faults.leaseSeconds = 2
    await using lease = await source.exportDisks(vm.ref, null, signal)
    await expect.poll(() => requested(/HttpNfcLeaseProgress/).length).toBeGreaterThan(1)
    peer.expireLeases()
    await expectFailure(exported(lease, 2000), 'unavailable', /expired/)
  })

  it('leaves the export of another user alone, and ends its own when it is cancelled', async () => {
    const cancel = new AbortController()
    await using lease = await source.exportDisks(vm.ref, null, cancel.signal)
    for (const each of peer.leases()) each.user = 'backup@vsphere.local'
    await source.abortExports(vm.ref, signal)
    expect(peer.leases()).toHaveLength(1)
    peer.faults.before = () => cancel.abort(new Error('cancelled'))
    await expect(exported(lease, 2000)).rejects.toThrow(/^cancelled$/)
  })

  it('consolidates disks, and says when a guest has no VMware Tools', async () => {
    Object.assign(vm, { needsConsolidation: true, hasTools: false })
    await source.removeSnapshots(vm.ref, 'gone', signal)
    expect(vm.needsConsolidation).toBe(false)
    await source.powerOn(vm.ref, signal)
    await expectFailure(source.shutDown(vm.ref, signal), 'no-tools')
  })
})

describe('an ESXi host', () => {
  usePeer('esxi')
  useStoppedVm()

  it('with the free licence only serves files', async () => {
    expect(await problems()).toEqual([])
    peer.faults.hasFreeLicence = true
    expect(await problems()).toMatchObject(['licence', 'export'].map(topic => ({ topic, status: 'warning' })))
    await expectFailure(source.powerOn(vm.ref, signal), 'licence')
    await source.shutDown(vm.ref, signal)
    expect(await (await openFlat())()).toBe(true)
  })

  it('is logged in to again, once, for files and for properties', async () => {
    const read = await openFlat()
    peer.sessions.clear()
    expect(await Promise.all([read(), read()])).toEqual([true, true])
    peer.sessions.clear()
    expect(await source.status(vm.ref, signal)).toMatchObject({ power: 'off' })
    expect(requested(/Login/)).toHaveLength(3)
    await source.close()
    expect(peer.sessions.size).toBe(0)
  })

  it('is not read from a locked file, from vSAN, or without ranges', async () => {
    const read = await openFlat()
    peer.faults.ignoresRanges = true
    await expectFailure(read(), 'unsupported', /HTTP 200/)
    vm.isLocked = true
    await expectFailure(read(), 'busy', /locked/)
    peer.faults.datastoreType = 'vsan'
    await expectFailure(openFlat(), 'unsupported', /vsan/)
  })

  it('serves a guest and a cutover while four exports keep their places', async () => {
    const large = await peer.addVm({ name: 'large', disks: Array(5).fill(DATA.length), power: 'off' })
    await using lease = await source.exportDisks(large.ref, null, signal)
    const held = Promise.withResolvers<void>()
    peer.faults.before = name => name.startsWith(`/nfc/${peer.leases(large)[0]?.id}`) && held.promise
    const copies = Promise.all(lease.disks.map(({ key }) => exported(lease, key)))
    await expect.poll(() => requested(/nfc/).length).toBe(4)
    expect(await (await openFlat())()).toBe(true)
    await using urgent = await source.exportDisks(vm.ref, null, signal, { isUrgent: true })
    expect((await exported(urgent, 2000)).equals(DATA)).toBe(true)
    expect(requested(/nfc/)).toHaveLength(5)
    held.resolve()
    await copies
  })

  it('gets four requests for disks at a time, which hold up neither its API nor a cancellation', async () => {
    const cancel = new AbortController()
    const [read, readUntilCancelled] = [await openFlat(), await openFlat(cancel.signal)]
    const held = Promise.withResolvers<void>()
    peer.faults.before = name => name.startsWith('/folder') && held.promise
    peer.requests.length = 0
    const reads = Promise.all(Array.from({ length: 12 }, read))
    await expect.poll(() => requested(/folder/).length).toBe(4)
    const waiting = readUntilCancelled()
    await source.status(vm.ref, signal)
    cancel.abort(new Error('cancelled'))
    await expect(waiting).rejects.toThrow('cancelled')
    expect(requested(/folder/)).toHaveLength(4)
    held.resolve()
    expect(await reads).toEqual(Array(12).fill(true))
  })
})
