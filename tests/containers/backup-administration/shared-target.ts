import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { StandbyVm } from '../../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import { SIGNING_SECRET, webReceiver } from '../../../mgmt/src/testing/receivers.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { PASSWORD, StageContext } from '../../system/context.ts'
import { expectDisks, ModelledVm } from '../../system/modelled-vm.ts'
import { OUTSIDE } from '../../system/routed-site.ts'
import { setUp } from '../../system/saved-host.ts'
import { BRAVO, type NfsExport } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { tolerate } from '../lab/health.ts'

const TARGET = '/backup-targets/of-vms'
const RUN = '/backup-jobs/nightly/actions/run'
const DROP_IN = '/run/systemd/system/limiquantix-backup-.service.d'
const ARMED = '/run/fail-once'
/** Deletes the socket of the disk before the first worker that would read it begins. */
const FAIL_ONCE = `[Service]\\nExecStartPre=-+sh -c "test -e ${ARMED} && rm /run/limiquantix/backup/*/disk-* && rm ${ARMED}"\\n`

/** A job with an excluded disk and a report, on an NFS target that a second installation writes to as well. */
export function sharedTargetStage(hosts: ContainerHosts): void {
  const site = new BackupRequests(new StageContext())
  const far = new BackupRequests(new StageContext())
  let nfs: NfsExport
  let web: Awaited<ReturnType<typeof webReceiver>>
  let vm: ModelledVm
  let first: Backup

  const newestAt = async (at: BackupRequests) => (await at.list(vm.id))[0] ?? expect.fail('there is no backup')
  const act = (at: BackupRequests, verb: string, body?: object) => at.done(at.post(`${TARGET}/actions/${verb}`, body))

  beforeAll(async () => {
    Object.assign(site.context, { machine: hosts.first, api: hosts.api })
    nfs = await hosts.startNfs()
    web = await webReceiver()
    await site.addTarget(nfs.source)
    const poolId = await site.localPoolId()
    vm = await ModelledVm.create(site, [poolId, poolId], { name: 'prod' })
    const url = `http://${OUTSIDE.gateway}:${web.port}/hook`
    await site.post('/notification-channels', { name: 'ops', type: 'webhook', url, secret: SIGNING_SECRET })
    await site.post('/backup-jobs', {
      name: 'nightly',
      backupTargetId: site.targetId,
      allVms: true,
      includeSettings: false,
      schedule: { every: 'once', date: '2099-01-01' },
      retention: { last: 1 },
      excludedDisks: [{ vmId: vm.id, id: (await site.vm(vm.id)).config.disks[1]?.id }],
      reportChannelIds: ['ops'],
    })
  })
  afterAll(async () => {
    await nfs.stop()
    await web[Symbol.asyncDispose]()
  })

  it('a run tries a VM again whose disk could not be read, and reports its success', async () => {
    await vm.writeElsewhere()
    await site.context.run(`mkdir -p ${DROP_IN} && printf '${FAIL_ONCE}' >${DROP_IN}/fail.conf`)
    await site.context.run(`touch ${ARMED} && systemctl daemon-reload`)
    expect((await site.done(site.post(RUN))).log).toContain('Retry 1 of 2\nprod: backed up without 1 of its disks')
    expect(web.webhooks('/hook').filter(({ type }) => type === 'report')).toMatchObject([
      { report: { succeeded: true } },
    ])
    await site.context.run(`rm -r ${DROP_IN} && systemctl daemon-reload`)
    first = await newestAt(site)
  })

  it('an excluded disk is complete in the next backup that has it, and a restore in place leaves it alone', async () => {
    await vm.power(true)
    await vm.backUp()
    await vm.writeElsewhere()
    await site.done(site.post(RUN))
    const partial = await newestAt(site)
    const [backedUp] = vm.copy()
    await vm.writeElsewhere()
    expect((await vm.backUp()).read).toBe('the changed, all')
    await vm.power(false)
    vm.disks = [backedUp ?? expect.fail('there is no disk'), ...vm.disks.slice(1)]
    await expectDisks(site, await site.restore(partial, { replaceVmId: vm.id }), vm.disks)
  })

  it('a backup on hold outlasts its retention, also when the file of the hold vanishes', async () => {
    const isListed = async () => (await site.list(vm.id)).some(({ id }) => id === first.id)
    const snapshots = async () => new Set((await site.context.run(`ls ${site.repository}/snapshots/*`)).split('\n'))
    const before = await snapshots()
    await site.done(site.post(`${site.pathOf(first)}/actions/hold`, { reason: 'Audit' }))
    await site.context.run(`rm ${[...(await snapshots()).difference(before)].join(' ')}`)
    await act(site, 'maintain')
    expect(await isListed()).toBe(true)
    await site.done(site.post(`${site.pathOf(first)}/actions/release-hold`))
    await act(site, 'maintain')
    expect(await isListed()).toBe(false)
    expect(await site.context.api.get(`/api/v1${TARGET}`)).toMatchObject({ state: { status: 'healthy' } })
  })

  it('lqx shows which backups are verified', async () => {
    const { context } = site
    await act(site, 'verify')
    await context.run(
      `echo '${PASSWORD}' | lqx login localhost --user admin --fingerprint ${context.machine.fingerprint}`,
    )
    expect(await context.run('lqx backup list | cut -f2,7 | sort -u')).toBe('prod\tverified')
  })

  it('a second site restores from an export that is read-only', async () => {
    far.context.machine = await hosts.boot(BRAVO)
    await setUp(far.context.machine)
    far.context.api = await hosts.loggedIn(BRAVO)
    const remount = (mode: string) => site.context.run(`mount -o remount,${mode} /run/limiquantix-pools/backup-*`)
    // The check of an export reports by its exit code that it cannot write.
    tolerate(/^systemd: limiquantix-run-\S+ Failed with result 'exit-code'/)
    await remount('ro')
    await expect(far.addTarget(nfs.source, { existing: true })).rejects.toThrow('connect it as read-only')
    await far.addTarget(nfs.source, { existing: true, readOnly: true })
    await far.restore(await newestAt(far), { name: 'rehearsal', identity: 'takeover' })
    await remount('rw')
    await far.context.api.change('PATCH', `/api/v1${TARGET}`, { readOnly: false })
  })

  it('a rehearsal there reaches neither the production VM nor its standby', async () => {
    const original = await newestAt(far)
    await far.backUp(vm.id)

    await act(site, 'rescan')
    const rehearsed = await newestAt(site)
    expect(rehearsed).toMatchObject({ vmName: 'rehearsal', lineage: 'other' })
    await expect(site.restore(rehearsed, { replaceVmId: vm.id })).rejects.toThrow('Another installation')
    await far.post('/standby-vms', { name: 'spare', backupTargetId: far.targetId, sourceVmId: vm.id, enabled: false })
    await far.done(far.post('/standby-vms/spare/actions/refresh'))
    expect((await far.context.api.get<StandbyVm>('/api/v1/standby-vms/spare')).state.backupTime).toBe(original.time)
  })

  it('both sites switch to a new passphrase, and restic no longer accepts the former', async () => {
    const passphrase = 'the-second-passphrase-of-the-target'
    await act(site, 'change-passphrase', { passphrase, keepFormer: true })
    await act(far, 'rescan')
    await act(far, 'change-passphrase', { passphrase, existing: true })
    await act(site, 'revoke-passphrase')
    expect(await site.restic('snapshots 2>&1 || true')).toContain('wrong password')
    await far.backUp(vm.id)
    await act(site, 'verify')
    expect(await site.context.run('journalctl --no-pager --output=cat')).not.toContain(passphrase)
  })
}
