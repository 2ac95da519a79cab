import { globSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { onContainer } from '../containers/lab/suite.ts'
import type { StageContext } from '../system/context.ts'
import { cpuMicroseconds } from './cpu-time.ts'
import { type IdleHost, RESULT, type Usage } from './idle-host.ts'
import { startIdleVms } from './idle-vms.ts'
import { sized } from './scale.ts'

const NAME = 'bench-idle'
const GROUP = `/sys/fs/cgroup/${NAME}`
const VMS = sized(100, 2)
const SECONDS = Number(process.env.IDLE_SECONDS ?? sized(90, 6))
/** For the work that follows a boot or the start of a VM, such as the full garbage collections of V8. */
const WARM_UP_MS = sized(60_000, 0)

/** The processes in the control group of a unit, or of all units, whose executable has this name. */
function processesOf(unit: string, executable: string): number[] {
  const pids = globSync(`${GROUP}/**/${unit}/cgroup.procs`).flatMap(file => readFileSync(file, 'utf8').split('\n'))
  return pids.filter(pid => pid !== '' && executableOf(pid) === executable).map(Number)
}

function executableOf(pid: string): string | undefined {
  try {
    return basename(readlinkSync(`/proc/${pid}/exe`))
  } catch {
    // It has ended.
    return undefined
  }
}

const groupMicroseconds = (group: string) => Number(/\d+/.exec(readFileSync(`${group}/cpu.stat`, 'utf8'))?.[0])
const sumOf = (pids: readonly number[]) => pids.reduce((sum, pid) => sum + cpuMicroseconds(pid), 0)

/** Read from outside, so that measuring costs the host nothing. */
async function usage(vms: number): Promise<Usage> {
  await delay(WARM_UP_MS)
  const [service = ''] = globSync(`${GROUP}/**/limiquantixd.service`)
  const libvirtd = processesOf('libvirtd.service', 'libvirtd')
  const guests = processesOf('*', 'qemu-system-x86_64')
  expect(guests).toHaveLength(vms)
  const read = () => ({
    at: performance.now(),
    all: groupMicroseconds(GROUP),
    service: groupMicroseconds(service),
    libvirtd: sumOf(libvirtd),
    guests: sumOf(guests),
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
  const [pid] = processesOf('limiquantixd.service', 'limiquantixd')
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const mib = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1]) / 1024
  return { resident: mib('VmRSS'), anonymous: mib('RssAnon') }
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
