import { describe, expect, it } from 'vitest'
import type { Cluster } from '../../../mgmt/src/cluster/cluster.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import type { Machine } from '../machine.ts'
import { type ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon, type ThreeHosts } from '../three-hosts.ts'

const FULL = process.env.FULL === '1'
const TEST_MS = 3_600_000
const TAKEN_OVER = { deadlineMs: 2 * BUSY_MS, everyMs: 1_000 }
const MOUNTED_POOLS = 'grep -c " /run/limiquantix-pools/" /proc/1/mounts'

/** Sums of all processes. Pages of programs are shared with other hosts in containers, so each process counts its own. */
async function memoryOf(machine: Machine): Promise<string> {
  const sum = '/^Pss_(Anon|Shmem):/ { own += $2 } /^Rss:/ { all += $2 } END { print int(own / 1024), int(all / 1024) }'
  const { output } = await machine.sh(`cat /proc/[0-9]*/smaps_rollup 2>/dev/null | awk '${sum}'`)
  const [own, all] = output.trim().split(' ')
  return `${own} MiB anonymous, ${all} MiB resident`
}

/** Charlie joins the first host and bravo as their witness. */
export function addWitnessStage(hosts: ThreeHosts): void {
  it('a witness joins and votes, without connecting to pools or networks', { timeout: TEST_MS }, async () => {
    await hosts.bootAndJoin(CHARLIE, 'witness')
    const allVote = async () => (await hosts.cluster()).members.every(({ voter }) => voter)
    await until('all three vote', allVote, soon)
    const witness = hosts.machineOf(CHARLIE)
    await until('its NAT network is gone', async () => (await witness.sh('pgrep -x dnsmasq')).code === 1, soon)
    const onWitness = await hosts.loggedIn(CHARLIE)
    const users = async () => (await hosts.named<Pool>('pools', 'nas', onWitness)).state.hosts?.length
    await until('its page shows the pool on both hosts', async () => (await users()) === 2, soon)
    const mounts = await Promise.all([hosts.first, witness].map(each => each.sh(MOUNTED_POOLS)))
    expect(mounts.map(({ output }) => Number(output) > 0)).toEqual([true, false])
    console.log(`memory of the witness after it has joined: ${await memoryOf(witness)}`)
  })
}

/**
 * Cuts the power of the first host, whose loss two hosts alone do not survive, while it runs the protected VM. With
 * `FULL=1`, it also waits for the failover, and then does the same to bravo. A host stays off.
 */
export function lostHostStage(
  hosts: ThreeHosts,
  vms: ProtectedVms,
  protectedVm: () => Vm,
  bootFirst: () => Promise<void>,
): void {
  const cases = [[HOST_NAME, BRAVO.name], ...(FULL ? [[BRAVO.name, HOST_NAME]] : [])]

  describe.each(cases)('without %s', (lost, survivor) => {
    it(`the witness and ${survivor} accept changes${FULL ? ', and the VM restarts' : ''}`, {
      timeout: TEST_MS,
    }, async () => {
      const vm = protectedVm()
      if (!(await hosts.first.isRunning())) await bootFirst()
      await hosts.allOnline()
      expect((await vms.stateOf(vm)).hostName).toBe(lost)
      await vms.untilProtected(vm, lost)
      const [witness, api] = [hosts.machineOf(CHARLIE), await hosts.loggedIn(CHARLIE)]

      await hosts.allOnline(api)
      await vms.machineOf(lost).off()
      const name = `without-${lost}`
      await until('a change is accepted', () => api.change<Cluster>('PATCH', '/api/v1/cluster', { name }), soon)
      if (!FULL) return

      const runsThere = async () => {
        if ((await processOf(vms.machineOf(survivor), vm)) !== '') return true
        const failovers = (await hosts.list<Task>('tasks', api)).filter(({ kind }) => kind === 'cluster.failover')
        throw new Error(`the failover says: ${failovers[0]?.log.map(({ message }) => message).join('; ')}`)
      }
      await until(`it runs on ${survivor}`, runsThere, TAKEN_OVER)
      const isReported = async () => {
        const { hostName, power } = (await api.get<Vm>(`/api/v1/vms/${vm.id}`)).state
        return hostName === survivor && power === 'running'
      }
      await until('the witness shows that', isReported, soon)
      await vms.expectData(vm, api)

      expect((await witness.sh('virsh -q list --all --name')).output.trim()).toBe('')
      expect((await hosts.named<Pool>('pools', 'nas', api)).state.status).toBe('online')
      const alerts = await hosts.list<Alert>('alerts', api)
      const isAboutGuests = ({ kind, title }: Alert) => kind.startsWith('pool-') || /network/i.test(title)
      expect(alerts.filter(isAboutGuests).filter(({ title }) => title.includes(CHARLIE.name))).toEqual([])
      console.log(`memory of the witness after the failover: ${await memoryOf(witness)}`)
    })
  })
}
