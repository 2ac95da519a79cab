import { expect, it } from 'vitest'
import type { HostSelfTest } from '../../mgmt/src/host/self-test/self-test.schema.ts'
import { taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { selfTestStage } from '../system/stages/self-test.ts'
import { BRAVO, BUSY_MS, soon } from '../system/three-hosts.ts'
import { KILLED_SERVICE, tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const LEFTOVERS = `virsh -q list --all --name; find /srv/local -path '*/self-test' -o -path '*/volumes/*' -type f`

onContainers('the self-test', { name: 'self-test' }, hosts => {
  const path = async () => `/api/v1/hosts/${(await hosts.cluster()).hostId}/self-test`
  const leftovers = async () =>
    (await Promise.all(hosts.all.map(host => host.sh(LEFTOVERS)))).map(({ output }) => output.trim()).join('')
  const runUntilVmRuns = async () => {
    const { taskId } = await hosts.api.post<{ taskId: string }>(`${await path()}/actions/run`, {})
    await until(
      'a test VM runs',
      async () => (await hosts.first.sh('virsh -q list')).output.includes('self-test-'),
      soon,
    )
    return taskId
  }

  it('deletes its VM when it is cancelled', async () => {
    const taskId = await runUntilVmRuns()
    await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    expect((await taskEnd(hosts.api, taskId, BUSY_MS)).status).toBe('cancelled')
    expect(await leftovers()).toBe('')
  })

  it('deletes its VM after a crash of the service', async () => {
    tolerate(KILLED_SERVICE)
    await runUntilVmRuns()
    await hosts.first.sh('systemctl kill --signal=KILL --kill-whom=main limiquantixd')
    await until(
      'nothing is left',
      async () => (await leftovers()) === '' && (await hosts.list('vms')).length === 0,
      soon,
    )
    expect(await hosts.api.get<HostSelfTest>(await path())).toMatchObject({
      taskId: null,
      result: { status: 'incomplete' },
    })
  })

  it('gets a second host', () => hosts.bootAndJoin(BRAVO))

  selfTestStage(hosts)

  it('has left no domain and no disk on either host', () => expect.poll(leftovers).toBe(''))
})
