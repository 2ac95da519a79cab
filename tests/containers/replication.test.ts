import { afterAll, beforeAll, expect, it } from 'vitest'
import type {
  Replication,
  ReplicationTargets,
} from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import { REASONS } from '../../mgmt/src/disaster-recovery/replication/source/cycle.rules.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { groupMicroseconds, groupOf } from '../bench/host-processes.ts'
import { controlsOf } from '../lib/controls.ts'
import { until } from '../lib/wait.ts'
import { administratorAt } from '../system/administrator.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import { SERVICE, waitForRestart } from '../system/kill-service.ts'
import { BLOCK, expectDisks, ModelledVm } from '../system/modelled-vm.ts'
import { setUp } from '../system/saved-host.ts'
import { BRAVO, CHARLIE, type NfsExport, soon } from '../system/three-hosts.ts'
import { KILLED_SERVICE, tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const MIB = 1024 ** 2
const OFTEN = { ...soon, everyMs: 200 }

onContainers('replication between two sites', { name: 'replication' }, hosts => {
  /** The source accepts no connections from the target. */
  const [source, target] = [new BackupRequests(new StageContext()), new BackupRequests(new StageContext())]
  const shares: NfsExport[] = []
  let vm: ModelledVm

  const state = async (name = 'shop') =>
    (await source.context.api.get<Replication>(`/api/v1/replications/${name}`)).state
  const standby = async (name = 'shop') =>
    (await target.context.api.get<StandbyVm>(`/api/v1/standby-vms/${name}`)).state
  const change = (body: object) => source.context.api.change('PATCH', '/api/v1/replications/shop', body)
  /** Waits for a scheduled cycle that begins from now on. */
  const nextCycle = async () => {
    const now = new Date().toISOString()
    await until('a cycle has run', async () => ((await state()).replicaTime ?? '') > now, OFTEN)
  }
  /** Has the target get and apply the changes, and reads its disks. Returns why they were compared. */
  const synchronise = async (of = vm, name = 'shop') => {
    await target.done(target.post(`/standby-vms/${name}/actions/refresh`))
    await expectDisks(target, { config: await standby(name) }, of.disks)
    return (await state(name)).lastCycle?.reason
  }
  const untilLinked = async () => {
    for (const { context } of [source, target]) {
      const sites = () => hosts.list<{ state: { status: string } }>('sites', context.api)
      await until('the sites are connected', async () => (await sites())[0]?.state.status === 'connected', OFTEN)
    }
  }
  /** Begins a cycle of 8 MiB at 1 MiB/s, and resolves when the target is writing its log. */
  const beginSlowCycle = async () => {
    await vm.power(false)
    await vm.scramble()
    await vm.power(true)
    await change({ bandwidthMiBps: 1 })
    const accepted = await source.post('/replications/shop/actions/run')
    const hasLog = async () =>
      (await target.context.run('find /srv/local/replica-logs -name incoming -size +900k')) !== ''
    await until('data arrives', hasLog, OFTEN)
    return accepted
  }

  beforeAll(async () => {
    Object.assign(source.context, { machine: hosts.first, api: hosts.api })
    target.context.machine = await hosts.boot(BRAVO)
    await setUp(target.context.machine)
    target.context.api = await hosts.loggedIn(BRAVO)
    const rule = `type filter hook input priority -10; ip saddr ${BRAVO.address} tcp flags == syn drop;`
    await source.context.run(`nft 'add table inet behind-nat; add chain inet behind-nat input { ${rule} }'`)
    const accepts = { role: null, replicas: { poolIds: [await target.localPoolId()], maxBytes: null } }
    const { code } = await target.context.api.post<{ code: string }>('/api/v1/sites/actions/make-code', { accepts })
    await source.post('/sites', { address: BRAVO.address, code, accepts: { role: null, replicas: null } })
    await untilLinked()
    const poolId = await source.localPoolId()
    const nics = [{ networkId: (await source.context.network('nat')).id, model: 'virtio' as const }]
    vm = await ModelledVm.create(source, [poolId, poolId], { name: 'shop', tpm: true, nics })
    await vm.power(true)
    await vm.writeElsewhere()
  })
  afterAll(async () => {
    for (const share of shares) await share.stop()
  })

  it('a user replicates a VM with the presets', async () => {
    await using visitor = await administratorAt(source.context.api.url, TASK_MS)
    const { click, choose, fill } = controlsOf({ visitor })
    await visitor.page.goto('/backups?tab=replication')
    await click('Replicate VMs')
    await visitor.page.getByRole('checkbox', { name: 'shop' }).check()
    await visitor.page.getByRole('option', { name: /^local on/ }).waitFor({ state: 'attached' })
    await visitor.screenshot('replication create')
    await click('Replicate')
    await visitor.page.getByRole('table').getByText('Ready', { exact: true }).waitFor()
    await visitor.screenshot('replication list')
    expect(await visitor.findingsInBothThemes()).toEqual([])
    await choose('the replication of shop', 'Edit…')
    await fill('Interval', '5')
    await click('Save')
    await visitor.page.getByText('Every 5 s').waitFor()
    expect(visitor.problems).toEqual([])
  })

  it('sends changes on schedule, and captures nothing while there are none', async () => {
    const bitmaps = () =>
      source.context.virsh(`qemu-monitor-command shop query-named-block-nodes | grep -o 'lqx-backup-[^"]*'`)
    await vm.writeElsewhere()
    await nextCycle()
    // The firmware may still change the state of its TPM, which causes a capture.
    const isSkipped = async () => {
      const [before, { backupTime }] = [await bitmaps(), await standby()]
      await nextCycle()
      return (
        before.split('\n').length === 2 && (await bitmaps()) === before && (await standby()).backupTime !== backupTime
      )
    }
    await until('a cycle renews the replica without a new bitmap', isSkipped, OFTEN)
    await change({ enabled: false })
    expect(await synchronise()).toBeNull()
    expect((await standby()).writtenBytes).toBe(0)
  })

  it('keeps tracking across a backup, a snapshot and a shutdown', async () => {
    await source.addTarget()
    await vm.backUp()
    await vm.writeElsewhere()
    expect(await synchronise()).toBeNull()
    await vm.writeElsewhere()
    expect((await vm.backUp()).read).toBe('the changed, the changed')
    await vm.snapshot()
    await vm.writeElsewhere()
    expect(await synchronise()).toBeNull()
    expect((await standby()).writtenBytes).toBe(4 * BLOCK)
    await vm.discard(4)
    await vm.power(false)
    expect(await synchronise()).toBeNull()
  })

  it('compares after a revert, a resize and a crash, and sends only what differs', async () => {
    const [snapshot = ''] = vm.snapshots.keys()
    await vm.revert(snapshot)
    expect(await synchronise()).toBe(REASONS.newGeneration)
    await vm.power(true)
    await vm.write(60, 1)
    await vm.merge(snapshot)
    await vm.grow()
    await vm.write(130)
    expect(await synchronise()).toBe(REASONS.resized)
    await vm.write(70)
    await vm.kill()
    expect(await synchronise()).toBe(REASONS.lostTracking)
    expect((await standby()).writtenBytes).toBeLessThanOrEqual(MIB)
  })

  it('gives way to a task of the VM', async () => {
    const accepted = await beginSlowCycle()
    await change({ bandwidthMiBps: null })
    await vm.snapshot()
    await source.done(accepted)
    expect(await synchronise()).toBeNull()
  })

  it.each([
    ['source', source],
    ['target', target],
  ])('needs no comparison after the %s is killed during a cycle', async (_, { context }) => {
    tolerate(KILLED_SERVICE)
    const pid = await context.run(SERVICE)
    await beginSlowCycle()
    await context.run(`kill -9 ${pid}`)
    await vm.writeElsewhere()
    await waitForRestart(context, pid)
    await untilLinked()
    await change({ bandwidthMiBps: null })
    expect(await synchronise()).toBeNull()
    expect(await source.leftovers()).toBe('')
  })

  it('a user fails over, and gets the queued changes and the TPM state', async () => {
    await vm.writeElsewhere()
    await vm.power(false)
    await source.done(source.post('/replications/shop/actions/run'))
    await using visitor = await administratorAt(target.context.api.url, TASK_MS)
    const { click, choose, field } = controlsOf({ visitor })
    await visitor.page.goto('/backups?tab=standby')
    await choose('shop', 'Fail over…')
    await field('Adapters on nat').selectOption({ label: 'uplink' })
    await visitor.page.getByRole('checkbox', { name: 'Start the VM' }).uncheck()
    await visitor.page.getByRole('checkbox', { name: 'Keep the recovery points' }).uncheck()
    await visitor.screenshot('replica fail over')
    await click('Fail over')
    await visitor.page.getByText('No standby VMs', { exact: true }).waitFor()
    await expectDisks(target, await target.vm(vm.id), vm.disks)
    const tpm = `sha256sum /var/lib/libvirt/swtpm/${vm.id}/tpm2/tpm2-00.permall`
    expect(await target.context.run(tpm)).toBe(await source.context.run(tpm))
    await until(
      'its logs are deleted',
      async () => (await target.context.run('ls /srv/local/replica-logs')) === '',
      OFTEN,
    )
    await until('its task has ended', async () => (await target.vm(vm.id)).state.taskId === null, OFTEN)
    await target.context.act(vm.id, 'start')
    expect(visitor.problems).toEqual([])
  })

  it('fails over without copying data, and to an earlier point after the guest has written', async () => {
    const [site] = await hosts.list<{ id: string }>('sites')
    const erp = await ModelledVm.create(source, [await source.localPoolId()], { name: 'erp' })
    await erp.scramble()
    await source.post('/replications', { name: 'erp', vmId: erp.id, siteId: site?.id, enabled: false })
    await synchronise(erp, 'erp')
    const at = (await standby('erp')).backupTime
    const fileOf = ({ disks }: { disks: { volumeId: string }[] }) => `/srv/local/volumes/${disks[0]?.volumeId}.qcow2`
    const kept = fileOf(await standby('erp'))
    await target.context.run(`qemu-img convert -O raw ${kept} /srv/local/good.raw`)
    await erp.writeElsewhere()
    await synchronise(erp, 'erp')

    await target.done(target.post('/standby-vms/erp/actions/fail-over', { update: false, start: false }))
    const { id, config } = await target.vm('erp')
    const extents = await target.context.run(`xfs_io -r -c 'fiemap -v' ${fileOf(config)}`)
    expect(fileOf(config)).not.toBe(kept)
    // The flag 0x2000 marks an extent that is shared with another file.
    expect(new Set(extents.match(/0x\w+$/gm)?.map(flags => Number(flags) & 0x2000)), extents).toEqual(new Set([0x2000]))
    await expectDisks(target, { config }, erp.disks)
    await target.context.act(id, 'start')
    const running = erp.on(target, erp.disks)
    for (const block of [0, 1]) await running.write(block)
    await target.context.act(id, 'stop')
    await expectDisks(target, { config }, running.disks)
    await target.context.deleteVm(id)

    await target.done(target.post('/standby-vms/erp/actions/fail-over', { at, start: false }))
    const recovered = await target.vm('erp')
    await target.context.api.change('DELETE', '/api/v1/standby-vms/erp')
    await target.context.run(
      `qemu-img compare ${fileOf(recovered.config)} /srv/local/good.raw && rm /srv/local/good.raw`,
    )
  })

  it('spends no work on the holes of a huge disk', async () => {
    const [site] = await hosts.list<{ id: string }>('sites')
    const disks = [{ sizeGiB: 4096, bus: 'virtio' as const }]
    const { id: vmId } = await source.context.createVm({ name: 'huge', memoryMiB: 64, disks })
    await source.post('/replications', { name: 'huge', vmId, siteId: site?.id, enabled: false })
    const cpuSeconds = () => ['alpha', 'bravo'].map(host => groupMicroseconds(groupOf(`replication-${host}`)) / 1e6)
    const before = cpuSeconds()
    await source.done(source.post('/replications/huge/actions/run'))
    const used = cpuSeconds().map((seconds, at) => seconds - (before[at] ?? 0))
    console.log(`CPU seconds of the source and the target: ${used.map(seconds => seconds.toFixed(1))}`)
    // Asking for each window took 75 s. The bench has the exact goal.
    expect(used.reduce((sum, seconds) => sum + seconds)).toBeLessThan(25)
    expect(await standby('huge')).toMatchObject({ disks: [{ sizeBytes: 4 * 2 ** 40 }] })
  })

  it('replicates from one NFS pool to another, also during a test, and fails over', async () => {
    const addPool = async (site: BackupRequests) => {
      const share = await hosts.startNfs()
      shares.push(share)
      return (await site.done(site.post('/pools', { name: 'nas', source: share.source }))).id
    }
    const [from, to] = [await addPool(source), await addPool(target)]
    const [site] = await hosts.list<{ id: string }>('sites')
    const accepts = { role: null, replicas: { poolIds: [await target.localPoolId(), to], maxBytes: null } }
    await target.context.api.change('PATCH', `/api/v1/sites/${site?.id}`, { accepts })
    const files = await ModelledVm.create(source, [from], { name: 'files' })
    await files.power(true)
    await files.writeElsewhere()
    const wanted = { name: 'files', vmId: files.id, siteId: site?.id, targetPool: 'nas', enabled: false }
    await source.post('/replications', wanted)
    expect(await synchronise(files, 'files')).toBe(REASONS.firstCopy)

    await target.post('/standby-vms/files/actions/test', {})
    await until('its test runs', async () => (await target.context.virsh('list --name')).includes('files'), OFTEN)
    await files.writeElsewhere()
    await source.done(source.post('/replications/files/actions/run'))
    await target.done(target.post('/standby-vms/files/actions/end-test'))
    await files.discard(4)
    await files.power(false)
    expect(await synchronise(files, 'files')).toBeNull()

    await files.writeElsewhere()
    await target.done(target.post('/standby-vms/files/actions/fail-over', {}))
    expect(await target.vm(files.id)).toMatchObject({
      config: { disks: [{ poolId: to }] },
      state: { power: 'running' },
    })
    await expectDisks(target, await target.vm(files.id), files.disks)
    await target.context.act(files.id, 'stop')
  })

  it('leaves a lost pool with changes still queued, and fails over', async () => {
    // The host keeps trying to mount it.
    tolerate(/^systemd: limiquantix-run-\S+ Failed with result/)
    const [site] = await hosts.list<{ id: string }>('sites')
    const mail = await ModelledVm.create(source, [await source.localPoolId()], { name: 'mail' })
    await source.post('/replications', {
      name: 'mail',
      vmId: mail.id,
      siteId: site?.id,
      targetPool: 'nas',
      enabled: false,
    })
    await synchronise(mail, 'mail')
    await mail.writeElsewhere()
    await source.done(source.post('/replications/mail/actions/run'))
    const pool = () => target.context.api.get<Pool>('/api/v1/pools/nas')
    const mountPoint = `/run/limiquantix-pools/${(await pool()).id}`
    await target.context.run(`mount --bind /usr/bin/false /usr/sbin/mount.nfs && umount --lazy ${mountPoint}`)
    await until('the pool is lost', async () => (await pool()).state.status !== 'online', OFTEN)
    await target.context.api.change('PATCH', '/api/v1/standby-vms/mail', { poolId: await target.localPoolId() })
    expect(await synchronise(mail, 'mail')).toBe(REASONS.newVolume)
    await target.done(target.post('/standby-vms/mail/actions/fail-over', { start: false }))
    await target.context.run('umount --lazy /usr/sbin/mount.nfs')
    await until('the pool is back', async () => (await pool()).state.status === 'online', OFTEN)
  })

  if (process.env.FULL !== '1') return
  it('follows a live migration, and fails over within a cluster', async () => {
    await hosts.bootAndJoin(CHARLIE)
    const { hostId } = await hosts.cluster()
    const db = await ModelledVm.create(source, [await source.localPoolId()], { name: 'db', firmware: 'uefi', hostId })
    const [site] = await hosts.list<{ id: string }>('sites')
    await db.power(true)
    await source.post('/replications', { name: 'db', vmId: db.id, siteId: site?.id, enabled: false })
    await synchronise(db, 'db')
    await db.writeElsewhere()
    const { pools } = await hosts.api.get<ReplicationTargets>('/api/v1/replication-targets')
    const poolId = pools.find(({ name, hostName }) => hostName === CHARLIE.name && name !== 'nas')?.id
    await source.done(source.post('/vms/db/actions/migrate', { hostId: CHARLIE.name, poolId, live: true }))
    await synchronise(db, 'db')
    await expect.poll(() => state('db')).toMatchObject({ lastCycle: { reason: null } })

    await source.context.api.change('DELETE', '/api/v1/replications/db')
    await source.post('/replications', { name: 'db', vmId: db.id, targetPool: 'local' })
    await until('it is ready', async () => (await state('db')).status === 'ready', OFTEN)
    await db.power(false)
    await source.done(source.post('/standby-vms/db/actions/fail-over', {}))
    expect(await source.context.virsh('domstate db')).toBe('running')
    await expectDisks(source, await source.vm(db.id), db.disks)
    const isDiscarded = async () =>
      !(await hosts.machineOf(CHARLIE).sh('virsh list --all --uuid')).output.includes(db.id)
    await until('its former host has discarded it', isDiscarded, soon)
  })
})
