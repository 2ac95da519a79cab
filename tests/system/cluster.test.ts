import { execFileSync, spawnSync } from 'node:child_process'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Cluster, JoinCode } from '../../mgmt/src/cluster/cluster.schema.ts'
import { CLUSTER_PORTS } from '../../mgmt/src/cluster/tcp-ports.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import type { EmulatedMachine } from './emulated-machine.ts'
import { resumeHost } from './saved-host.ts'
import { continueAtConsole } from './stages/lost-majority.ts'
import { serialTerminal } from './terminal.ts'

/**
 * Where the two hosts reach each other: both are addresses of this computer's loopback interface. The first is the one
 * that the appliance has in QEMU's network, and its ports lead there; the second is the simulated host's (RFC 5737).
 */
const APPLIANCE = '10.0.2.15'
const OTHER = '192.0.2.19'

/** What is sent to the appliance has to come from the other address, or the appliance would see its own. */
const ways = [
  ['address', `${OTHER}/32`],
  ['route', 'local', `${APPLIANCE}/32`, 'src', OTHER, 'table', 'local'],
] as const

function connect(): void {
  disconnect()
  for (const [kind, ...way] of ways) execFileSync('ip', [kind, 'add', ...way, 'dev', 'lo'])
}

/** A run that was killed may have left any of it. */
function disconnect(): void {
  for (const [kind, ...way] of ways.toReversed()) spawnSync('ip', [kind, 'del', ...way, 'dev', 'lo'])
}

describe('an appliance and a simulated host', () => {
  let machine: EmulatedMachine
  let other: SimService
  /** Both logged in as the administrator of the cluster. */
  let onAppliance: ApiClient
  let onOther: ApiClient
  const list = async <T>(api: ApiClient, kind: string) => (await api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
  const run = async (command: string) => {
    const { code, output } = await machine.sh(command)
    if (code !== 0) throw new Error(`${command}: ${output}`)
    return output.trim()
  }

  beforeAll(async () => {
    connect()
    machine = await resumeHost('cluster')
    const forward = async (address: string, port: number, protocol = 'tcp') => {
      const line = `hostfwd_add uplink ${protocol}:${address}:${port}-:${port}`
      await machine.appliance.monitor('human-monitor-command', { 'command-line': line })
    }
    for (const port of Object.values(CLUSTER_PORTS)) await forward(APPLIANCE, port)
    await forward(APPLIANCE, CLUSTER_PORTS.gossip, 'udp')
    // Where QEMU's network has the appliance's connections come from: the other host answers there at first.
    await forward(OTHER, 443)
    onAppliance = await ApiClient.connect(machine.url, machine.fingerprint)
    await onAppliance.login(PASSWORD)
    other = await SimService.start({ seed: 1, host: 'other', address: OTHER })
  }, 1_800_000)
  afterAll(async () => {
    await other?.stop()
    await machine?.saveArtifacts()
    await machine?.off()
    disconnect()
  }, 120_000)

  /** `active` or `inactive`. */
  const stateOf = (unit: string) => run(`systemctl show -P ActiveState ${unit}`)

  it('form a cluster when one adds the other', async () => {
    expect([await stateOf('limiquantix-etcd'), await stateOf('limiquantix-serf')]).toEqual(['inactive', 'inactive'])
    const body = { address: new URL(other.url).host, code: other.setupCode }
    await taskDone(onAppliance, await onAppliance.post('/api/v1/cluster/members', body), 300_000)
    expect(await stateOf('limiquantix-etcd')).toBe('active')
    await until('serf runs', async () => (await stateOf('limiquantix-serf')) === 'active', { deadlineMs: 60_000 })

    onOther = await ApiClient.connect(other.url)
    await onOther.login(PASSWORD)
    const hosts = async () => (await list<Host>(onOther, 'hosts')).map(host => host.name).sort()
    await until('both are listed', async () => (await hosts()).length === 2, { deadlineMs: 60_000 })
    expect(await hosts()).toEqual([HOST_NAME, 'other'])
    // An emulated host that has just started etcd may miss the first requests.
    const cluster = () => onOther.get<Cluster>('/api/v1/cluster')
    const appliance = async () => (await cluster()).members.find(member => member.name === HOST_NAME)
    await expect.poll(appliance, { timeout: 60_000, interval: 1_000 }).toMatchObject({ status: 'online', voter: true })
    expect((await cluster()).readOnlyReason).toBeNull()
  }, 600_000)

  it('refuse everybody without a certificate of the cluster', async () => {
    const ports = [CLUSTER_PORTS.api, CLUSTER_PORTS.store, CLUSTER_PORTS.storePeers]
    const refused = ports.map(port => {
      const { stderr } = spawnSync('curl', ['-sSk', '--max-time', '20', `https://${APPLIANCE}:${port}/healthz`])
      return /certificate required|bad certificate|alert/.test(String(stderr))
    })
    expect(refused).toEqual([true, true, true])
  })

  it('create and start a VM on the appliance from the page of the other host', async () => {
    const hostId = (await list<Host>(onOther, 'hosts')).find(host => host.name === HOST_NAME)?.id
    // The cluster baseline would depend on the made-up CPU of the simulated host.
    const wanted = { name: 'from-afar', hostId, cpuModel: 'x86-64-v3', disks: [{ sizeGiB: 1 }], start: true }
    await taskDone(onOther, await onOther.post('/api/v1/vms', wanted), 300_000)
    expect(await run('virsh domstate from-afar')).toBe('running')
    const seen = (await list<Vm>(onOther, 'vms')).find(vm => vm.name === 'from-afar')
    expect(seen?.state).toMatchObject({ power: 'running', hostName: HOST_NAME, pending: [] })
    expect(await run('virsh dumpxml from-afar')).toContain('>Haswell-noTSX</model>')
  }, 600_000)

  it('belong together after the service was killed, and the VM runs on', async () => {
    const pid = await run('cat /run/libvirt/qemu/from-afar.pid')
    const service = () => run('systemctl show -P MainPID limiquantixd')
    const killed = await service()
    await run('systemctl kill -s KILL limiquantixd')
    const responds = async () => {
      const response = await onAppliance.call('GET', '/healthz', { timeoutMs: 10_000 }).catch(() => undefined)
      return response?.status === 200
    }
    const isBack = async () => {
      // The other host may not have noticed yet.
      if ((await service()) === killed || !(await responds())) return false
      const vm = (await list<Vm>(onOther, 'vms')).find(each => each.name === 'from-afar')
      return vm?.state.power === 'running'
    }
    await until('the other host sees the VM again', isBack, { deadlineMs: 300_000 })
    expect(await run('cat /run/libvirt/qemu/from-afar.pid')).toBe(pid)
  }, 600_000)

  it('part again, and each keeps its own VMs', async () => {
    const member = (await list<Host>(onOther, 'hosts')).find(host => host.name === 'other')
    await onOther.call('DELETE', `/api/v1/cluster/members/${member?.id}`)
    await until('the other host is alone', async () => (await onOther.get<Cluster>('/api/v1/cluster')).id === null, {
      deadlineMs: 120_000,
    })
    expect((await list<Vm>(onOther, 'vms')).map(vm => vm.name)).toEqual(['web-01'])
    await until('the appliance has forgotten it', async () => (await list<Host>(onAppliance, 'hosts')).length === 1, {
      deadlineMs: 60_000,
    })
    expect((await list<Vm>(onAppliance, 'vms')).map(vm => vm.name)).toEqual(['from-afar'])

    const { hostId } = await onAppliance.get<Cluster>('/api/v1/cluster')
    const { body } = await onAppliance.call<{ taskId: string }>('DELETE', `/api/v1/cluster/members/${hostId}`)
    await taskDone(onAppliance, body, 120_000)
    const isAlone = async () =>
      (await stateOf('limiquantix-etcd')) === 'inactive' && (await stateOf('limiquantix-serf')) === 'inactive'
    await until('the appliance runs neither etcd nor serf', isAlone, { deadlineMs: 120_000 })
    expect((await list<Vm>(onAppliance, 'vms')).map(vm => vm.name)).toEqual(['from-afar'])
  }, 600_000)

  it('the appliance joins the other one, loses it, and continues at its console', async () => {
    const { code } = await onOther.post<JoinCode>('/api/v1/cluster/code')
    const body = { address: new URL(other.url).host, code }
    await onAppliance.post('/api/v1/cluster/actions/join', body)
    const cluster = async () => await onAppliance.get<Cluster>('/api/v1/cluster')
    const isMember = async () => {
      // Its accounts are those of the cluster now.
      await onAppliance.login(PASSWORD)
      return (await cluster()).members.length === 2
    }
    await until('it is a member', isMember, { deadlineMs: 300_000, everyMs: 2_000 })
    // The other one created this cluster, and is the only voter.
    await other.stop()
    await until('changes are refused', async () => (await cluster()).readOnlyReason !== null, { deadlineMs: 120_000 })
    const token = { body: { name: 'after-all', role: 'viewer' } }
    expect((await onAppliance.call('POST', '/api/v1/tokens', token)).status).toBe(503)
    await continueAtConsole(serialTerminal(machine.appliance), (await cluster()).name)
    expect((await onAppliance.call('POST', '/api/v1/tokens', token)).status).toBe(201)
    expect(await run('virsh domstate from-afar')).toBe('running')
  }, 900_000)
})
