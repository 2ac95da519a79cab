import { randomBytes } from 'node:crypto'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Inventory } from '../inventory.schema.ts'
import type { ExportLease, SourceConnection, SourceDriver } from './source.driver.ts'
import type { SourceFailure } from './source.errors.ts'
import type { SourceConfig } from './source.schema.ts'

/** Not a whole number of grains. */
export const DISK_BYTES = 9 * 2 ** 20 + 1024
const KEYS = [2000, 2001] as const
const [, DATA] = KEYS
export const signal = AbortSignal.any([])

/** A running VM with VMware Tools, an address, and two empty flat disks of `DISK_BYTES`. */
export interface ContractVm {
  driver: SourceDriver
  config: SourceConfig
  vmId: string
  /** As its guest does. */
  write(key: number, offset: number, data: Buffer): void
}

export const expectFailure = (work: Promise<unknown>, reason: SourceFailure, message = /./) =>
  expect(work).rejects.toMatchObject({ reason, message: expect.stringMatching(message) })

export async function exported(lease: ExportLease, key: number): Promise<Buffer> {
  const disk = lease.disks.find(each => each.key === key)
  const content = Buffer.alloc(disk?.sizeBytes ?? 0)
  for await (const { offset, data } of disk?.read() ?? []) data.copy(content, offset)
  return content
}

/** What every source driver does. */
export function sourceContract(newVm: () => Promise<ContractVm>): void {
  let setup: ContractVm
  let source: SourceConnection
  let vmId: string
  let content: Record<(typeof KEYS)[number], Buffer>

  function write(key: (typeof KEYS)[number], offset: number, data: Buffer): void {
    setup.write(key, offset, data)
    data.copy(content[key], offset)
  }

  beforeEach(async () => {
    setup = await newVm()
    vmId = setup.vmId
    source = setup.driver.connect(setup.config)
    content = { 2000: Buffer.alloc(DISK_BYTES), 2001: Buffer.alloc(DISK_BYTES) }
    for (const key of KEYS) for (const offset of [100, DISK_BYTES - 70_000]) write(key, offset, randomBytes(70_000))
  })
  afterEach(() => source.close())

  it('shows the certificate, and refuses another one and a wrong password', async () => {
    const { driver, config } = setup
    expect(await driver.certificate(config.address, signal)).toMatchObject({ fingerprint: config.fingerprint })
    await expectFailure(
      driver.connect({ ...config, fingerprint: `${'00:'.repeat(31)}00` }).product(signal),
      'certificate',
    )
    await expectFailure(driver.connect({ ...config, password: 'wrong' }).product(signal), 'login')
  })

  it('lists the VM with everything that it refers to, and reads it again alone', async () => {
    const { vms, hosts, networks, datastores } = Inventory.parse(await source.inventory(signal))
    const vm = await source.vm(vmId, signal)
    expect(vms).toContainEqual(vm)
    expect(vm.disks).toMatchObject(KEYS.map((key, unit) => ({ key, address: `scsi0:${unit}`, sizeBytes: DISK_BYTES })))
    expect(vm.nics).toMatchObject([{ pciSlot: 192, addresses: [expect.stringMatching(/\/24$/)] }])
    expect(hosts.map(({ ref }) => ref)).toContain(vm.hostRef)
    expect(datastores.map(({ ref }) => ref)).toContain(vm.disks[0]?.datastoreRef)
    expect(networks.find(({ ref }) => ref === vm.nics[0]?.networkRef)?.vlan).toBeTypeOf('number')
    await expectFailure(source.vm('vm-0', signal), 'missing')
  })

  it('changes the power, also twice, and has another revision after the VM has run', async () => {
    expect(await source.status(vmId, signal)).toMatchObject({ power: 'on', hasTools: true })
    for (const action of ['powerOn', 'shutDown', 'shutDown', 'powerOff'] as const) await source[action](vmId, signal)
    const before = await source.status(vmId, signal)
    expect(before).toMatchObject({ power: 'off', hasTools: false })
    for (const action of ['powerOn', 'powerOff'] as const) await source[action](vmId, signal)
    expect((await source.status(vmId, signal)).revision).not.toBe(before.revision)
  })

  it('changes notes and adapters and nothing else, and can undo that', async () => {
    await source.powerOff(vmId, signal)
    const [before, status] = [await source.vm(vmId, signal), await source.status(vmId, signal)]
    const notes = ' Moved <b>&amp; "Büro"\r\n100%25 '
    await source.reconfigure(vmId, { notes, adapters: [{ key: 4000, startConnected: false }] }, signal)
    expect(await source.vm(vmId, signal)).toEqual({
      ...before,
      notes,
      nics: [{ ...before.nics[0], startsConnected: false }],
    })
    expect(await source.status(vmId, signal)).toEqual({ ...status, revision: expect.any(String) })
    await source.reconfigure(vmId, { notes: '', adapters: [{ key: 4000, startConnected: true }] }, signal)
    expect(await source.vm(vmId, signal)).toEqual(before)
    await expectFailure(
      source.reconfigure(vmId, { adapters: [{ key: 4009, startConnected: true }] }, signal),
      'missing',
    )
  })

  it('exports each disk of a stopped VM, which cannot start meanwhile', async () => {
    await expectFailure(source.exportDisks(vmId, null, signal), 'busy')
    await source.powerOff(vmId, signal)
    {
      await using lease = await source.exportDisks(vmId, null, signal)
      await expectFailure(source.powerOn(vmId, signal), 'busy')
      for (const key of KEYS) expect((await exported(lease, key)).equals(content[key])).toBe(true)
    }
    await source.powerOn(vmId, signal)
  })

  it('ends an export that another session has left behind', async () => {
    await source.powerOff(vmId, signal)
    await using lease = await setup.driver.connect(setup.config).exportDisks(vmId, null, signal)
    await source.abortExports(vmId, signal)
    await expectFailure(exported(lease, DATA), 'unavailable')
    await source.powerOn(vmId, signal)
  })

  it('removes only the snapshots of one name, and reads no flat file below a snapshot or a running VM', async () => {
    await expectFailure(source.openFlatDisk(vmId, DATA, signal), 'busy')
    await source.powerOff(vmId, signal)
    const theirs = await source.createSnapshot(vmId, 'theirs', signal)
    expect(await source.changeIds(vmId, theirs.id, signal)).toEqual(new Map())
    for (const action of ['createSnapshot', 'createSnapshot', 'removeSnapshots', 'removeSnapshots'] as const)
      await source[action](vmId, 'ours', signal)
    expect(await source.snapshots(vmId, signal)).toEqual([theirs])
    await expectFailure(source.openFlatDisk(vmId, DATA, signal), 'unsupported', /snapshots/)
  })

  it('finds nothing in the way of a running VM, and reports its identity', async () => {
    const { cannot, isServer } = await source.access(vmId, signal)
    expect([Object.values(cannot).filter(Boolean), isServer]).toEqual([[], false])
    const { name, instanceUuid = 'none' } = await source.vm(vmId, signal)
    expect(await source.status(vmId, signal)).toMatchObject({ name, instanceUuid })
  })

  it('keeps the base file and its stamp below a snapshot, and lists the changes up to a later one', async () => {
    await source.reconfigure(vmId, { changeTracking: true }, signal)
    const [before, base] = [await source.status(vmId, signal), Buffer.from(content[DATA])]
    const first = await source.createSnapshot(vmId, 'first', signal)
    write(DATA, 0, randomBytes(512))
    const second = await source.createSnapshot(vmId, 'second', signal)
    write(DATA, 2 ** 20, randomBytes(512))
    const after = await source.status(vmId, signal)
    expect([after.baseStamp, after.contentIds[0]?.length]).toEqual([before.baseStamp, 3])
    const disk = await source.openBaseDisk(vmId, DATA, signal)
    expect(Buffer.concat(await disk.read(0, DISK_BYTES, new DisposableStack())).equals(base)).toBe(true)
    const changeId = (await source.changeIds(vmId, first.id, signal)).get(DATA) ?? ''
    expect(await source.changedAreas(vmId, DATA, changeId, signal, second.id)).toEqual([{ offset: 0, length: 65_536 }])
  })

  it('yields the final disk from a snapshot and the areas that have changed since', async () => {
    await source.reconfigure(vmId, { changeTracking: true }, signal)
    const { id } = await source.createSnapshot(vmId, 'warm', signal)
    const changeId = (await source.changeIds(vmId, id, signal)).get(DATA) ?? ''
    const atSnapshot = Buffer.from(content[DATA])
    write(DATA, 0, Buffer.alloc(65_536))
    for (const offset of [5_000_000, DISK_BYTES - 512]) write(DATA, offset, randomBytes(512))
    const lease = await source.exportDisks(vmId, id, signal)
    const copy = await exported(lease, DATA).finally(() => lease[Symbol.asyncDispose]())
    expect(copy.equals(atSnapshot)).toBe(true)
    await source.removeSnapshots(vmId, 'warm', signal)
    await expectFailure(source.changedAreas(vmId, DATA, changeId, signal), 'busy')
    await source.shutDown(vmId, signal)

    const flat = await source.openFlatDisk(vmId, DATA, signal)
    const areas = await source.changedAreas(vmId, DATA, changeId, signal)
    expect(areas.map(({ length }) => length)).toEqual([65_536, 65_536, 1024])
    using request = new DisposableStack()
    for (const { offset, length } of areas) Buffer.concat(await flat.read(offset, length, request)).copy(copy, offset)
    expect(copy.equals(content[DATA])).toBe(true)
    await expectFailure(source.changedAreas(vmId, DATA, 'reset', signal), 'unsupported')
  })
}
