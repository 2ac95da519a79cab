import { expect, it } from 'vitest'
import type { HostSelfTest } from '../../mgmt/src/self-test/self-test.schema.ts'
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
  const untilVmRuns = () =>
    until('a test VM runs', async () => (await hosts.first.sh('virsh -q list')).output.includes('self-test-'), soon)
  const menuShows = (text: string) =>
    until(`the menu shows "${text}"`, async () => (await hosts.first.sh('cat /run/menu')).output.includes(text), soon)
  const answer = async (prompt: string, line: string | number) => {
    await menuShows(prompt)
    await hosts.first.sh(`printf '${line}\\r' >/run/keys`)
  }

  it('starts from the console menu, and deletes its VM when it is cancelled', async () => {
    const menu = 'script -qfc "limiquantix console tty1" /run/menu <>/run/keys >/dev/null'
    await hosts.first.sh(`mkfifo /run/keys; systemd-run sh -c '${menu}'`)
    await menuShows('Number: ')
    const [, number] = /(\d+)\) Self-test/.exec((await hosts.first.sh('cat /run/menu')).output) ?? []
    await answer('Number: ', Number(number))
    await answer('Run the self-test?', 'y')
    await untilVmRuns()
    const taskId = (await hosts.api.get<HostSelfTest>(await path())).taskId ?? expect.fail('no self-test runs')
    await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    const { status, log } = await taskEnd(hosts.api, taskId, BUSY_MS)
    expect(status).toBe('cancelled')
    expect(await leftovers()).toBe('')
    await menuShows(log[0]?.message ?? expect.fail('no check has reported'))
    await answer('Save the report', 'n')
    await hosts.first.sh(`printf '\\003' >/run/keys`)
  })

  it('deletes its VM after a crash of the service', async () => {
    tolerate(KILLED_SERVICE)
    await hosts.api.post(`${await path()}/actions/run`, {})
    await untilVmRuns()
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
