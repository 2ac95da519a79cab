import { spawnSync } from 'node:child_process'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { RecoveryPlan } from '../../mgmt/src/disaster-recovery/recovery-plans/plan.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { administratorAt } from '../system/administrator.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { guestImage } from '../system/guest-images.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { bootSecondSite, pairSites } from './lab/sites.ts'
import { onContainers } from './lab/suite.ts'
import { type Peer, startPeer } from './traffic/peer.ts'

/** A customer's VM is destroyed at its site, recovered at the other from before that, and brought back. */

const PLAN = '/recovery-plans/shop'
const PATIENT = { deadlineMs: 2 * TASK_MS, everyMs: 500 }
const [AT_HQ, AT_DR] = ['10.1.0.7', '10.2.0.7']
/** The customer's group allows the first, and only the operator's would allow the second. */
const [OPEN, CLOSED] = [80, 81]

/** The agent of the test guest cannot run commands, so the test gives it one that can. */
const AGENT = String.raw`killall udhcpc
port=$(dirname "$(grep -l org.qemu.guest_agent.0 /sys/class/virtio-ports/*/name)")
exec 3<>"/dev/$(basename "$port")"
while :; do
  read -r request <&3 || { sleep 1; continue; }
  case $request in
    *guest-sync*) reply=$(echo "$request" | sed 's/.*"id": *\([0-9]*\).*/\1/') ;;
    *guest-exec-status*) reply="{\"exited\": true, \"exitcode\": $code}" ;;
    *guest-exec*) sh -c "$(echo "$request" | sed 's/.*"-c", *"\([^"]*\)".*/\1/')"; code=$?; reply='{"pid": 1}' ;;
    *guest-network-get-interfaces*) reply='[]' ;;
    *guest-shutdown*) sync; poweroff -f ;;
    *) reply='{}' ;;
  esac
  echo "{\"return\": $reply}" >&3
done`

const get = <T>({ api }: StageContext, path: string) => api.get<T>(`/api/v1${path}`)
const post = <T = { taskId: string }>({ api }: StageContext, path: string, body?: object) =>
  api.post<T>(`/api/v1${path}`, body)
const done = async (site: StageContext, path: string, body?: object) =>
  await taskDone(site.api, await post(site, path, body), PATIENT.deadlineMs)

async function inGuest(site: StageContext, line: string, response: RegExp) {
  const serial = await guestConsole(site, await site.vm('db'))
  return (await serial.command(line, response).finally(() => serial.close()))[1]
}
const shell = (site: StageContext, command: string) => inGuest(site, `sh ${command}; echo code=$?`, /code=0/)
const startAgent = (site: StageContext) => shell(site, `(echo ${btoa(AGENT)} | base64 -d | sh &)`)
const noteAt = (site: StageContext) => inGuest(site, 'read', /note=(\S*)\s/)

onContainers('the day of a disaster', { name: 'disaster' }, hosts => {
  const [hq, dr] = [new StageContext(), new StageContext()]
  let client: Peer
  let beforeTheAttack: string

  /** Nothing listens in the guest, so it refuses each connection that reaches it. */
  const reaches = (address: string, port: number) => {
    const connect = ['timeout', '3', 'bash', '-c', `exec 3<>/dev/tcp/${address}/${port}`]
    return String(spawnSync('nsenter', [`--net=${client.namespace}`, ...connect]).stderr).includes('refused')
  }
  const expectFilteredAt = async (address: string, formerAddress: string) => {
    await until(`the guest answers at ${address}`, async () => reaches(address, OPEN), PATIENT)
    expect([reaches(address, CLOSED), reaches(formerAddress, OPEN)]).toEqual([false, false])
  }

  /** The guest stays off the network until its agent has given it its address. */
  const failOver = async (site: StageContext, body: object) => {
    const task = await post(site, `${PLAN}/actions/fail-over`, body)
    const isRunning = async () => {
      const { status, error } = await get<{ status: string; error: unknown }>(site, `/tasks/${task.taskId}`)
      return status === 'failed' ? { error } : (await site.virsh('list --name')) !== '' && { error: null }
    }
    expect(await until('the VM runs', isRunning, PATIENT)).toEqual({ error: null })
    const { id, config } = await site.vm('db')
    expect(await site.virsh(`domif-getlink ${id} ${config.nics[0]?.mac}`)).toMatch(/down$/)
    await startAgent(site)
    await taskDone(site.api, task, PATIENT.deadlineMs)
    expect((await get<Vm>(site, `/vms/${id}`)).projectId).toBe((await get<{ id: string }>(site, '/projects/acme')).id)
  }

  beforeAll(async () => {
    Object.assign(hq, { machine: hosts.first, api: hosts.api })
    dr.api = await bootSecondSite(hosts)
    dr.machine = hosts.machineOf(BRAVO)
    const siteId = await pairSites(hq.api, dr.api)
    client = startPeer('client', '10.1.0.200')
    client.plugIntoLan()
    client.ip('address add 10.2.0.200/24 dev eth0')

    const allowing = (ports: number) => [{ direction: 'inbound', protocol: 'tcp', ports }]
    for (const site of [hq, dr]) {
      await post(site, '/projects', { name: 'acme', networkIds: ['uplink'] })
      await post(site, '/security-groups', { name: 'shop', projectId: 'acme', rules: allowing(OPEN) })
      await post(site, '/security-groups', { name: 'operator', tags: ['web'], rules: allowing(CLOSED) })
    }
    const { id: imageId } = await guestImage(hq, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    const hardware = { cpus: 1, memoryMiB: 256, firmware: 'bios', disks: [{ sizeGiB: 1, imageId }] }
    const nics = [{ networkId: 'uplink', addresses: [AT_HQ] }]
    await done(hq, '/vms', { name: 'db', projectId: 'acme', tags: ['web'], ...hardware, nics })
    await hq.api.change('PATCH', '/api/v1/security-groups/shop', { vmIds: ['db'] })
    await done(hq, '/vms/db/actions/start')
    await startAgent(hq)
    const command = `ip addr replace ${AT_HQ}/24 dev eth0`
    await until('the agent responds', () => post(hq, '/vms/db/guest/actions/run', { command }), PATIENT)
    await inGuest(hq, 'write orders', /stored/)
    await post(hq, '/replications', { name: 'db', vmId: 'db', siteId, intervalSeconds: 3600 })
    await done(hq, '/replications/db/actions/run')
  })
  afterAll(() => void client?.stop())

  it('a user maps the project, the group and the addresses, and the plan becomes ready', async () => {
    await expectFilteredAt(AT_HQ, AT_DR)
    const networkMappings = [{ from: 'uplink', networkId: 'uplink' }]
    await post(dr, '/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['db'] }], networkMappings })
    await using visitor = await administratorAt(dr.machine.url, TASK_MS)
    const { page } = visitor
    const { choose, click, field, fill } = controlsOf({ visitor })
    await page.goto('/backups?tab=plans')
    await page.getByText('Its project "acme" is not mapped').first().waitFor()
    await visitor.screenshot('plan not ready')
    await choose('shop', 'Edit…')
    await page.getByRole('checkbox', { name: 'Change the IP addresses on uplink' }).check()
    await fill('Source subnet', '10.1.0.0/24')
    await fill('Target subnet', '10.2.0.0/24')
    await fill('Command for guests without cloud-init', 'ip addr replace {address}/{prefixLength} dev eth0')
    await field('Project acme').selectOption({ label: 'acme' })
    await field('Security group acme:shop').selectOption({ label: 'acme:shop' })
    await visitor.screenshot('plan mappings')
    await click('Save')
    await page.getByRole('table').getByText('Ready', { exact: true }).waitFor()
    await click('Preview')
    await page.getByText(`${AT_DR}, by the command`).waitFor()
    await visitor.screenshot('plan preview')
    expect(visitor.problems).toEqual([])
    await until('it is ready', async () => (await get<RecoveryPlan>(dr, PLAN)).state.isReady, PATIENT)
  })

  it('keeps the replica when the disk is overwritten and the replication is deleted', async () => {
    const standby = async () => (await get<StandbyVm>(dr, '/standby-vms/db')).state
    beforeTheAttack = (await standby()).backupTime ?? ''
    await inGuest(hq, 'write encrypted', /stored/)
    await shell(hq, 'dd if=/dev/zero of=/dev/vda bs=1M count=16 conv=fsync')
    await done(hq, '/replications/db/actions/run')
    await done(hq, '/vms/db/actions/stop')
    await hq.api.change('DELETE', '/api/v1/replications/db')
    await until('it is abandoned', async () => (await standby()).status === 'abandoned', PATIENT)
    expect((await standby()).backupTime).not.toBe(beforeTheAttack)
    expect((await get<RecoveryPlan>(dr, PLAN)).state.isReady).toBe(false)
  })

  it('starts the VM from before that, in its project, behind its group and at its new address', async () => {
    await failOver(dr, { type: 'unplanned', at: beforeTheAttack })
    expect(await noteAt(dr)).toBe('orders')
    await expectFilteredAt(AT_DR, AT_HQ)
    await expect(hq.act('db', 'start')).rejects.toThrow(/site/)
  })

  it('fails back to its old address, with what it has written since', async () => {
    await inGuest(dr, 'write more-orders', /stored/)
    await done(dr, `${PLAN}/actions/reverse`, { discardChanges: true, confirmed: true })
    await failOver(hq, { type: 'planned' })
    expect(await noteAt(hq)).toBe('more-orders')
    await expectFilteredAt(AT_HQ, AT_DR)
    expect(await dr.virsh('list --name')).toBe('')
  })
})
