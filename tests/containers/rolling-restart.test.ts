import { expect } from 'vitest'
import { TIMES } from '../../mgmt/src/cluster/failover/failover.rules.ts'
import { until } from '../lib/wait.ts'
import { rollingRestartStage } from '../system/stages/rolling-restart.ts'
import { BRAVO, BUSY_MS, soon } from '../system/three-hosts.ts'
import { featureLevelStage } from './lab/feature-level.ts'
import { onContainers } from './lab/suite.ts'

/** For journalctl. */
const timestamp = (ms: number) => `@${Math.floor(ms / 1000)}`

onContainers('hosts restart one after another', { name: 'rolling-restart' }, hosts => {
  featureLevelStage(hosts)

  /** When the service of the first host last began to stop. */
  const stoppedAt = (): number => {
    const lines = hosts.first.journal('--output=cat', '--identifier=limiquantixd').split('\n')
    const line = lines.findLast(line => line.includes('"msg":"stopping"')) ?? expect.fail('its service has not stopped')
    return (JSON.parse(line) as { time: number }).time
  }
  /** Until the other host has failed to renew its lease for so long that it would have paused its VMs. */
  const untilLeaseWouldExpire = async () => {
    // Only the first of several equal failures is logged, and that may be long before the first host is off.
    const since = `--since=${timestamp(stoppedAt())}`
    const journal = () =>
      hosts.machineOf(BRAVO).journal('--output=cat', since, `--until=${timestamp(Date.now() - TIMES.pauseMs)}`)
    await until(
      'its renewals have failed',
      () => journal().includes('the lease of this host could not be renewed'),
      soon,
    )
  }

  const powerOn = async () => {
    await hosts.first.boot()
    await hosts.logIn()
  }

  rollingRestartStage(hosts, {
    async slowBoot() {
      const { boots } = hosts.first
      await until('the first host reboots', () => hosts.first.boots > boots, { deadlineMs: 2 * BUSY_MS })
      const hasUplink = async () => (await hosts.first.sh('ip link show br-uplink')).code === 0
      await until('it has booted', hasUplink, { ...soon, everyMs: 200 })
      await hosts.first.setLink(false)
      await untilLeaseWouldExpire()
      await hosts.first.setLink(true)
    },
    async powerOnLater() {
      await until('the first host is off', async () => !(await hosts.first.isRunning()), soon)
      await untilLeaseWouldExpire()
      await powerOn()
    },
    powerOn,
  })
})
