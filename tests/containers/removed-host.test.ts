import { expect, it } from 'vitest'
import type { JoinPlan } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { files } from '../../mgmt/src/vms/domain-xml/spec.ts'
import { taskDone } from '../lib/tasks.ts'
import { HOST_NAME } from '../system/context.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import type { Container } from './lab/container.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, domainsOn, LONG, POLL, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

/** "Remove a failed host" and "Damaged cluster data" in `docs/quorum.md`. */
onContainers('two hosts without high availability', { name: 'removed-host', tolerated: QUORUM_FAULTS }, hosts => {
  const createPool = sharedPool(hosts)
  let alpha: Administrator
  let bravo: Administrator
  let secret: string
  const statusOfToken = async ({ api }: Administrator) => (await api.as(secret).call('GET', '/api/v1/vms')).status
  const second = () => hosts.machineOf(BRAVO)

  const obstacles = async (cluster: Administrator, host: Administrator) =>
    (await cluster.api.post<JoinPlan>('/api/v1/cluster/plans', await host.access())).obstacles
  const add = async (cluster: Administrator, host: Administrator) => {
    await cluster.run('cluster/members', await host.access())
    await cluster.untilWhole(1)
  }
  const deleteAndKeepDisks = async ({ api, vm }: Administrator, name: string) =>
    await taskDone(api, await api.change('DELETE', `/api/v1/vms/${(await vm(name)).id}?deleteVolumes=false`), BUSY_MS)
  const damage = async (pattern: string) => {
    const overwrite = `for file in /var/lib/limiquantix/cluster/${pattern}; do echo damaged >$file; done`
    await second().sh(`systemctl stop limiquantixd && ${overwrite} && systemctl start limiquantixd`, BUSY_MS)
    await second().started()
    bravo = await administratorAt(second())
  }

  it('have VMs in a shared pool', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    alpha = await administratorAt(hosts.first)
    await createPool(2)
    const { id } = await alpha.createVm('sealed', 'bravo', { firmware: 'uefi', tpm: true, memoryMiB: 256 })
    await alpha.run(`vms/${id}/actions/stop`)
    const { id: hostId } = await alpha.member('bravo')
    const networks = await alpha.list<{ id: string; state: { hostId: string }; config: { type: string } }>('networks')
    const nat = networks.find(({ state, config }) => state.hostId === hostId && config.type === 'nat')
    await alpha.createVm('behind-nat', 'bravo', { start: false, autostart: false, nics: [{ networkId: nat?.id }] })
    for (const name of ['db', 'mail']) await alpha.createVm(name, 'bravo')
    await alpha.run(`vms/${(await alpha.vm('db')).id}/snapshots`, { name: 'base' })
    const losses = async () => (await alpha.recoveryPreview('bravo')).vms.find(vm => vm.id === id)
    await expect.poll(losses, POLL).toMatchObject({ reason: null, changes: [] })
  })

  it('one fails: some VMs are recovered, it is removed, and a volume goes to a new VM', LONG, async () => {
    const [sealed, behindNat, db] = [await alpha.vm('sealed'), await alpha.vm('behind-nat'), await alpha.vm('db')]
    const tpmOn = (host: Container) => host.sh(`sha256sum ${files.tpmState(sealed.id)}`)
    const { output } = await tpmOn(second())
    secret = (await alpha.api.post<{ secret: string }>('/api/v1/tokens', { name: 'script', role: 'viewer' })).secret
    await expect.poll(async () => statusOfToken(await administratorAt(second())), POLL).toBe(200)
    await second().off()
    await alpha.recoverVms('bravo', { vmIds: [sealed.id, behindNat.id], start: false })
    await expect.poll(() => tpmOn(hosts.first), POLL).toEqual({ code: 0, output })
    await alpha.untilVm('behind-nat', { hostName: HOST_NAME, problem: null })
    expect((await alpha.vm('behind-nat')).config.nics).toEqual([])
    await alpha.removeHost('bravo')
    expect(await alpha.api.get('/api/v1/cluster/keys')).toMatchObject({
      rotatedAt: expect.any(String),
      removedHosts: [],
    })
    await alpha.createVm('heir', HOST_NAME, { start: false, disks: [{ volumeId: db.config.disks[0]?.volumeId }] })
  })

  it('it returns, and starts nothing', LONG, async () => {
    const since = new Date().toISOString()
    await hosts.boot(BRAVO)
    bravo = await administratorAt(second())
    for (const name of ['db', 'mail']) await bravo.alert(`${name} may be running in the former cluster`)
    await expect.poll(() => domainsOn(second(), 'all'), POLL).toEqual(['db', 'mail'])
    expect(await bravo.startsSince(since)).toEqual([])
    expect([await statusOfToken(alpha), await statusOfToken(bravo)]).toEqual([200, 401])
    await expect(bravo.run(`vms/${(await bravo.vm('db')).id}/snapshots`, { name: 'no' })).rejects.toThrow(
      'former cluster',
    )
    await alpha.run(`vms/${(await alpha.vm('heir')).id}/actions/start`)
  })

  it('it is added again, and reclaims the volume that no other VM uses', LONG, async () => {
    expect(await obstacles(alpha, bravo)).toEqual([expect.stringContaining('Both "db" on bravo and "heir"')])
    const volumeId = (await bravo.vm('db')).config.disks[0]?.volumeId
    const path = `/api/v1/volumes/${volumeId}`
    const { files: chain } = (await alpha.api.get<Volume>(path)).state
    expect(chain).toHaveLength(2)
    await deleteAndKeepDisks(bravo, 'db')
    const attaching = bravo.createVm('twin', 'bravo', { disks: [{ volumeId }] })
    await expect(attaching).rejects.toThrow('former cluster')
    await taskDone(bravo.api, await bravo.api.change('DELETE', path), BUSY_MS)
    expect(await hosts.first.sh(`ls ${chain.join(' ')}`)).toMatchObject({ code: 0 })
    await add(alpha, bravo)
    await alpha.run(`vms/${(await alpha.vm('mail')).id}/actions/start`)
    expect(await domainsOn(second(), 'state-running')).toEqual(['mail'])
  })

  it('it fetches a damaged copy again, and is added again after losing its membership', LONG, async () => {
    tolerate(/the copy of the cluster was damaged|the file of the membership is damaged/)
    await damage('copy-*.db')
    await bravo.untilVm('heir', { hostName: HOST_NAME, power: 'running' })
    await damage('membership.json')
    expect(await bravo.cluster()).toMatchObject({ id: null, notice: expect.stringContaining('damaged') })
    await bravo.alert('mail may be running in the former cluster')
    await alpha.removeHost('bravo')
    await add(alpha, bravo)
    await alpha.untilVm('mail', { hostName: 'bravo', power: 'running' })
  })

  it('the only voter is removed after a forced quorum, and finds that out despite its own quorum', LONG, async () => {
    bravo = await administratorAt(second())
    const { id } = await bravo.vm('heir')
    await hosts.first.off()
    await bravo.forceQuorum()
    await bravo.recoverVms(HOST_NAME, { vmIds: [id] })
    await bravo.removeHost(HOST_NAME)
    await bravo.untilVm('heir', { hostName: 'bravo', power: 'running' })

    const since = new Date().toISOString()
    alpha = await administratorAt(await hosts.first.boot())
    await alpha.alert('heir may be running in the former cluster')
    expect(await alpha.startsSince(since)).toEqual([])
    expect(await obstacles(bravo, alpha)).toEqual([expect.stringContaining('has the same id as "heir"')])
    await deleteAndKeepDisks(alpha, 'heir')
    await add(bravo, alpha)
    await bravo.untilVm('sealed', { hostName: HOST_NAME, problem: null })
    expect(await domainsOn(second(), 'state-running')).toEqual(['heir', 'mail'])
  })
})
