import { TIMES } from '../../mgmt/src/cluster/failover/failover.rules.ts'
import { until } from '../lib/wait.ts'
import { rollingRestartStage } from '../system/stages/rolling-restart.ts'
import { BRAVO, soon } from '../system/three-hosts.ts'
import { featureLevelStage } from './lab/feature-level.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const secondsAgo = (ms: number) => `@${Math.floor((Date.now() - ms) / 1000)}`

onContainers('hosts restart one after another', { name: 'rolling-restart' }, hosts => {
  featureLevelStage(hosts)

  /** Until the other host has failed to renew its lease for so long that it would have fenced itself. */
  const untilLeaseWouldExpire = async (since: string) => {
    const journal = () =>
      hosts.machineOf(BRAVO).journal('--output=cat', `--since=${since}`, `--until=${secondsAgo(TIMES.endMs)}`)
    await until(
      'its renewals have failed',
      () => journal().includes('the lease of this host could not be renewed'),
      soon,
    )
  }

  rollingRestartStage(hosts, {
    async slowBoot() {
      tolerate(/the pool is not usable/)
      const { boots } = hosts.first
      await until('the first host reboots', () => hosts.first.boots > boots, soon)
      const since = secondsAgo(TIMES.renewMs)
      const hasUplink = async () => (await hosts.first.sh('ip link show br-uplink')).code === 0
      await until('it has booted', hasUplink, { ...soon, everyMs: 200 })
      await hosts.first.setLink(false)
      await untilLeaseWouldExpire(since)
      await hosts.first.setLink(true)
    },
    async powerOnLater() {
      const since = secondsAgo(0)
      await until('the first host is off', async () => !(await hosts.first.isRunning()), soon)
      await untilLeaseWouldExpire(since)
      await hosts.first.boot()
      await hosts.logIn()
    },
  })
})
