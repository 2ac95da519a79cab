import { globSync, writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { onContainer } from '../containers/lab/suite.ts'
import type { StageContext } from '../system/context.ts'
import { groupMicroseconds, groupOf, memoryMiBOf, microsecondsOf, processesOf, QEMU } from './host-processes.ts'
import { type IdleHost, RESULT, type Usage } from './idle-host.ts'
import { startIdleVms } from './idle-vms.ts'
import { sized } from './scale.ts'

const NAME = 'bench-idle'
const GROUP = groupOf(NAME)
const VMS = sized(100, 2)
const SECONDS = Number(process.env.IDLE_SECONDS ?? sized(90, 6))
/** For the work that follows a boot or the start of a VM, such as the full garbage collections of V8. */
const WARM_UP_MS = sized(60_000, 0)

async function usage(vms: number): Promise<Usage> {
  await delay(WARM_UP_MS)
  const [service = ''] = globSync(`${GROUP}/**/limiquantixd.service`)
  const libvirtd = processesOf(NAME, 'libvirtd.service', 'libvirtd')
  const guests = processesOf(NAME, '*', QEMU)
  expect(guests).toHaveLength(vms)
  const read = () => ({
    at: performance.now(),
    all: groupMicroseconds(GROUP),
    service: groupMicroseconds(service),
    libvirtd: microsecondsOf(libvirtd),
    guests: microsecondsOf(guests),
  })
  const before = read()
  await delay(SECONDS * 1000)
  const after = read()
  const percent = (key: keyof typeof before) => (after[key] - before[key]) / (after.at - before.at) / 10
  return {
    host: percent('all') - percent('guests'),
    service: percent('service'),
    libvirtd: percent('libvirtd'),
    guests: percent('guests'),
  }
}

function memoryOfService(): IdleHost['memoryMiB'] {
  const pids = processesOf(NAME, 'limiquantixd.service', 'limiquantixd').slice(0, 1)
  return { resident: memoryMiBOf(pids, 'VmRSS'), anonymous: memoryMiBOf(pids, 'RssAnon') }
}

/** The service must not have saved its time by leaving the VMs out. */
async function expectSampled({ api }: StageContext): Promise<void> {
  const count = async () => {
    const { items } = await api.get<{ items: { state: { cpuPercent: number | null } }[] }>('/api/v1/vms?limit=1000')
    return items.filter(({ state }) => state.cpuPercent !== null).length
  }
  await expect.poll(count, { timeout: 60_000 }).toBe(VMS)
}

function idleStage(context: StageContext): void {
  it('is measured without VMs, and with idle ones', async () => {
    const empty = await usage(0)
    await startIdleVms(context, VMS)
    const loaded = await usage(VMS)
    const result: IdleHost = { seconds: SECONDS, vms: VMS, empty, loaded, memoryMiB: memoryOfService() }
    await expectSampled(context)
    writeFileSync(RESULT, JSON.stringify(result))
  })
}

onContainer({ title: 'an idle host', name: NAME, stages: [idleStage] })
