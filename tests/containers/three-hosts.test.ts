import { expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { acrossHostsStage } from '../system/stages/across-hosts.ts'
import { newAddressStage } from '../system/stages/changing-members.ts'
import { joiningWithVmsStage } from '../system/stages/joining-with-vms.ts'
import { continueAtConsole } from '../system/stages/lost-majority.ts'
import { notificationsStage } from '../system/stages/notifications.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import { killed, tolerate } from './lab/health.ts'
import { keyChecks } from './lab/key-rotation.ts'
import { onContainers } from './lab/suite.ts'
import { timelineChecks } from './lab/timeline.ts'
import { loginChecks } from './logins/across-hosts.ts'

/** Nothing but the image, and what an operator types. The last tests lose hosts for good. */
onContainers('three hosts', { name: 'three-hosts' }, hosts => {
  joiningWithVmsStage(hosts)

  it('charlie is found on the network, and joins with the code on its console', async () => {
    await hosts.bootAndJoin(CHARLIE)
  })

  it('all three vote, and a VM is created on one from the page of another', async () => {
    const voters = async () => (await hosts.cluster()).members.filter(({ voter }) => voter).length
    await until('three vote', async () => (await voters()) === 3, soon)
    const onCharlie = await hosts.loggedIn(CHARLIE)
    await hosts.allOnline(onCharlie)
    const { id: hostId } = await hosts.named<Host>('hosts', 'bravo', onCharlie)
    const wanted = { name: 'anywhere', hostId, firmware: 'bios', memoryMiB: 256, disks: [{ sizeGiB: 1 }] }
    await taskDone(onCharlie, await onCharlie.post('/api/v1/vms', wanted), BUSY_MS)
    expect((await hosts.machineOf(BRAVO).sh('virsh -q list --all --name')).output).toContain('anywhere')
    const seen = async () => (await hosts.list<Vm>('vms')).map(({ name, state }) => `${name} on ${state.hostName}`)
    await until('the first host shows it', async () => (await seen()).includes('anywhere on bravo'), soon)
  })

  const timeline = timelineChecks(hosts)
  it('a change on one host is copied to another, and the audit log is verified', timeline.expectChangeCopied)

  const logins = loginChecks(hosts)
  it('a second factor applies on all hosts, and a session is ended from another', logins.expectSharedFactorsAndSessions)

  acrossHostsStage(hosts)
  newAddressStage(hosts)
  const notifications = notificationsStage(hosts)
  const keys = keyChecks(hosts)
  it('no secret is readable in SQLite or etcd', keys.expectEncrypted)

  it('without the majority changes are refused, until the first continues without the others', async () => {
    // Without a quorum, etcd does not end when it is asked to.
    tolerate(killed('limiquantix-etcd'))
    const { api } = hosts
    for (const other of [BRAVO, CHARLIE]) await hosts.machineOf(other).off()
    const isReadOnly = async () => (await hosts.cluster()).readOnlyReason !== null
    await until('it notices', isReadOnly, soon)
    const token = { name: 'refused', role: 'viewer' }
    expect((await api.call('POST', '/api/v1/tokens', { body: token })).status).toBe(503)
    await logins.expectLoginWithoutQuorum()
    await timeline.expectEntriesOfLostHost()
    await notifications.expectLossesReported()
    await continueAtConsole(hosts.first.terminal(), (await hosts.cluster()).name)
    await api.post('/api/v1/tokens', { ...token, name: 'taken' })
  })

  it('one is declared gone with its VMs, and the other comes back by itself', async () => {
    // The returning host stops its member of the former cluster, which has no quorum either.
    tolerate(killed('limiquantix-etcd'))
    const { api } = hosts
    await until('bravo does not respond', async () => (await hosts.statuses()).bravo === 'unreachable', soon)
    const bravo = (await hosts.cluster()).members.find(({ name }) => name === 'bravo')
    const gone = `/api/v1/cluster/members/${bravo?.id}/actions/declare-gone?acceptLoss=data`
    await taskDone(api, await api.post(gone, { confirmName: 'bravo', recoverVms: false }), BUSY_MS)
    expect((await hosts.list<Vm>('vms')).filter(({ state }) => state.hostName === 'bravo')).toEqual([])
    await keys.expectNotLockedOutYet()

    await hosts.boot(CHARLIE)
    await keys.untilRotated()
    await until('charlie is online', async () => (await hosts.statuses()).charlie === 'online', soon)
    expect(Object.keys(await hosts.statuses()).sort()).toEqual(['charlie', HOST_NAME])
    const tokens = async () => await hosts.list<{ name: string }>('tokens', await hosts.loggedIn(CHARLIE))
    await until('it follows', async () => (await tokens()).some(({ name }) => name === 'taken'), soon)
  })

  it('the end of the outage is reported, and nothing twice', notifications.expectResolutionReported)
  it('the key rotation has locked out the removed host, and secrets still work', keys.expectLockedOut)
  it('a changed row of the audit log is found, and raises an alert', timeline.expectChangedRowFound)
})
