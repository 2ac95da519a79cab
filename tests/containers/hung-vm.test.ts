import { beforeAll, expect, it } from 'vitest'
import type { Metrics } from '../../mgmt/src/core/api/common.schema.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'

/** More than the sessions that the service usually has for its reads. */
const FROZEN = [1, 2, 3, 4, 5].map(number => `frozen-${number}`)
const SLOW = { timeout: 180_000, interval: 1_000 }

function hungVmStage(context: StageContext): void {
  const stateOf = async (name: string) => (await context.vm(name)).state
  const signal = (name: string, which: string) => context.run(`kill -${which} $(cat /run/libvirt/qemu/${name}.pid)`)
  const create = (name: string) =>
    context.createVm({ name, memoryMiB: 32, disks: [{ sizeGiB: 1, bus: 'virtio' }], start: true })

  async function expectNewSamples(name: string, series: string): Promise<void> {
    const since = Date.now() / 1000
    const count = async () => {
      const metrics = await context.api.get<Metrics>(`/api/v1/vms/${name}/metrics?seconds=300`)
      return metrics.timestamps.filter((time, at) => time > since && metrics.series[series]?.[at] != null).length
    }
    await expect.poll(count, SLOW).toBeGreaterThanOrEqual(2)
  }

  async function expectHealthyVmToWork(): Promise<void> {
    await expectNewSamples('healthy', 'diskReadBytesPerSecond')
    for (const action of ['pause', 'resume', 'stop', 'start']) await context.act('healthy', action)
    expect(await stateOf('healthy')).toMatchObject({ power: 'running', problem: null })
  }

  beforeAll(async () => {
    for (const name of ['healthy', ...FROZEN]) await create(name)
  })

  it("keeps the kernel's metrics", async () => {
    for (const name of FROZEN) await signal(name, 'STOP')
    await expectNewSamples('frozen-1', 'cpuPercent')
  })

  it('becomes unknown when libvirt waits for it, while the other VMs keep state, metrics and actions', async () => {
    for (const name of FROZEN) {
      // The query takes libvirt's lock on the domain, and the definition causes an event.
      await context.run(`systemd-run --collect virsh domstats --block ${name}`)
      await until('it is locked', async () => (await context.virsh(`domcontrol ${name}`)).startsWith('occupied'))
      await context.virsh(`define /etc/libvirt/qemu/${name}.xml`)
    }
    await expectHealthyVmToWork()
    const statesOfHealthy = new Set<string>()
    const powers = async () => {
      statesOfHealthy.add((await stateOf('healthy')).power)
      return await Promise.all(FROZEN.map(async name => (await stateOf(name)).power))
    }
    await expect.poll(powers, SLOW).toEqual(FROZEN.map(() => 'unknown'))
    expect([...statesOfHealthy]).toEqual(['running'])
    expect((await stateOf('frozen-1')).problem).toContain('The VM is not responding')
    await create('later')
  })

  it('hides no other VM from a service that restarts, and raises an alert', async () => {
    await context.run('systemctl restart limiquantixd', SLOW.timeout)
    await expect.poll(() => stateOf('healthy'), SLOW).toMatchObject({ power: 'running' })
    expect(await stateOf('frozen-1')).toMatchObject({ power: 'unknown' })
    await expectHealthyVmToWork()
    const alerts = async () => JSON.stringify(await context.api.get('/api/v1/alerts'))
    await expect.poll(alerts, SLOW).toContain('frozen-1 is not responding')
  })

  it('can be stopped, and is known again when it continues', async () => {
    await context.act('frozen-1', 'stop')
    await expect.poll(() => stateOf('frozen-1'), SLOW).toMatchObject({ power: 'off', problem: null })
    for (const name of FROZEN.slice(1)) {
      await signal(name, 'CONT')
      await expect.poll(() => stateOf(name), SLOW).toMatchObject({ power: 'running', problem: null })
    }
  })
}

onContainer({
  title: 'a VM whose QEMU is frozen',
  name: 'hung-vm',
  tolerated: [/^libvirtd: .*(cannot acquire state change lock|monitor|End of file)/is],
  stages: [hungVmStage],
})
