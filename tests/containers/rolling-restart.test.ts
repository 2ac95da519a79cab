import { setTimeout as delay } from 'node:timers/promises'
import { it } from 'vitest'
import { TIMES } from '../../mgmt/src/cluster/failover/failover.rules.ts'
import { until } from '../lib/wait.ts'
import { rollingRestartStage } from '../system/stages/rolling-restart.ts'
import { BRAVO, soon } from '../system/three-hosts.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

/** The other host would have fenced itself by then. */
const AWAY_MS = TIMES.endMs + 5_000

onContainers('hosts restart one after another', { name: 'rolling-restart' }, hosts => {
  it('two form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  rollingRestartStage(hosts, {
    async slowBoot() {
      tolerate(/the pool is not usable/)
      const { boots } = hosts.first
      await until('the first host reboots', () => hosts.first.boots > boots, soon)
      const hasUplink = async () => (await hosts.first.sh('ip link show br-uplink')).code === 0
      await until('it has booted', hasUplink, { ...soon, everyMs: 200 })
      await hosts.first.setLink(false)
      await delay(AWAY_MS)
      await hosts.first.setLink(true)
    },
    async powerOnLater() {
      await until('the first host is off', async () => !(await hosts.first.isRunning()), soon)
      await delay(AWAY_MS)
      await hosts.first.boot()
      await hosts.logIn()
    },
  })
})
