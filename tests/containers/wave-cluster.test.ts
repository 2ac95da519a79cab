import { hash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import type { ImportWave, WaveCheck } from '../../mgmt/src/vmware/waves/wave.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { keepWriting, type PeerVm, type VspherePeer } from '../lib/vsphere/peer.ts'
import { until } from '../lib/wait.ts'
import { StageContext } from '../system/context.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'
import { LOADER_RUNS, uefiDisk } from './lab/uefi-disk.ts'
import { createWave, MIB, startMappedSource } from './lab/waves.ts'

const LONG = { timeout: 900_000 }
/** Emulated UEFI firmware needs a minute of CPU time. */
const FIRMWARE_MS = 600_000
const WAVE = '/api/v1/import-waves/shop'

onContainers('a cluster with shared storage that imports from VMware', { name: 'wave-cluster' }, hosts => {
  const context = new StageContext()
  let nfs: NfsExport | undefined
  let peer: VspherePeer
  let shop: Record<'db' | 'debian' | 'spare', PeerVm>
  afterAll(async () => {
    await peer?.close()
    await nfs?.stop()
  })

  const done = async (verb: string, body = {}) =>
    await taskDone(hosts.api, await hosts.api.post(`${WAVE}/actions/${verb}`, body), BUSY_MS)
  async function addUefiVm(vendor: string, efiSecureBootEnabled: boolean): Promise<PeerVm> {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-uefi-'))
    const spec = { firmware: 'efi', bootOptions: { efiSecureBootEnabled } }
    return await peer.addVm({ name: vendor, disks: [uefiDisk(directory.path, vendor)], spec })
  }

  it('copies a wave of three VMs to an NFS pool, and catches up without another export', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    Object.assign(context, { api: hosts.api, machine: hosts.first })
    nfs = await hosts.startNfs()
    await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }), BUSY_MS)
    peer = await startMappedSource(context, { datastores: { LocalDS_0: 'nas' } })
    shop = {
      db: await peer.addVm({ name: 'db', disks: Array(4).fill(2 * MIB), spec: { memoryMB: 128 } }),
      debian: await addUefiVm('debian', false),
      spare: await peer.addVm({ name: 'spare', disks: [2 * MIB], power: 'off' }),
    }
    for (const disk of [...shop.db.disks, ...shop.spare.disks]) disk.write(MIB, randomBytes(65_536))
    using _writer = keepWriting(shop.db)
    await hosts.api.post('/api/v1/import-waves', {
      name: 'shop',
      vmwareSourceId: 'vc',
      vms: Object.keys(shop),
      method: 'warm',
    })
    await done('copy')
    peer.requests.length = 0
    await done('copy')
    expect(peer.requests.filter(({ name }) => name.startsWith('Export'))).toEqual([])
  })

  it('powers a source on again whose files become unreadable after its shutdown', LONG, async () => {
    peer.faults.before = name => name === 'ShutdownGuest' && peer.faults.deniedPrivileges.push('Datastore.Browse')
    await expect(done('cut-over', { vms: ['debian'] })).rejects.toThrow(/Datastore.Browse/)
    expect(shop.debian).toMatchObject({ power: 'on', starts: 2, startsConnected: true })
    Object.assign(peer.faults, { before: undefined, deniedPrivileges: [] })
  })

  it('cuts it over through the other host, and Debian reaches its boot loader without a fallback', LONG, async () => {
    const [bravo, body] = [await hosts.loggedIn(BRAVO), { keepPowerState: true }]
    shop.db.disks[0]?.write(MIB, randomBytes(512))
    expect((await bravo.post<WaveCheck>(`${WAVE}/actions/check-cutover`, body)).vms).toMatchObject([
      { method: 'changes', willStart: true, obstacles: [] },
      { willStart: true, obstacles: [] },
      { method: 'nothing', willStart: false, obstacles: [] },
    ])
    await taskDone(hosts.api, await bravo.post(`${WAVE}/actions/cut-over`, body), BUSY_MS)
    expect((await hosts.api.get<ImportWave>(WAVE)).state.status).toBe('complete')
    expect((await context.virsh('list --name')).split(/\s+/)).toEqual(['db', 'debian'])
    for (const source of Object.values(shop)) {
      expect([source.power, source.startsConnected, source.snapshots.size]).toEqual(['off', false, 0])
      for (const [index, { volumeId }] of (await context.vm(source.name)).config.disks.entries()) {
        const file = `$(find /run/limiquantix-pools -name ${volumeId}.qcow2)`
        const { output } = await hosts.machineOf(BRAVO).sh(`qemu-img convert -U ${file} /tmp/raw && md5sum /tmp/raw`)
        if (source !== shop.debian) expect(output).toContain(hash('md5', readFileSync(source.disks[index]?.file ?? '')))
      }
    }
    const { id } = await context.vm('debian')
    await expect
      .poll(() => context.run(`cat /var/lib/limiquantix/serial/${id}.log`), { timeout: FIRMWARE_MS, interval: 2_000 })
      .toContain(LOADER_RUNS)
    await context.act(id, 'stop')
    await peer.setPower(shop.db, 'on')
  })

  it.each([
    ['with Secure Boot', () => addUefiVm('ubuntu', true), 'tested', /started a boot loader/],
    ['with an unknown boot path', () => addUefiVm('other', false), 'copied', /never left its firmware/],
  ])('says how far a guest %s has come in its test', LONG, async (_, add, status, message) => {
    const wave = await createWave(context, await add(), {})
    await wave.done('copy')
    await wave.ask('test', { bootSeconds: 1 })
    const tested = await wave.until('it has a result', vm => vm.lastTest)
    expect(tested).toMatchObject({ status, lastTest: { message: expect.stringMatching(message) } })
    if (status === 'tested') await wave.done('end-test')
  })

  it('raises an alert for the source that has been powered on again', LONG, async () => {
    const titles = async () => (await hosts.list<Alert>('alerts')).map(({ title }) => title)
    await until(
      'the alert is raised',
      async () => (await titles()).includes('db is running in VMware after its cutover'),
      soon,
    )
    await context.act('db', 'stop')
  })
})
