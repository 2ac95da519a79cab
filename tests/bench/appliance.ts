import { statSync } from 'node:fs'
import { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD, StageContext } from '../system/context.ts'
import { EmulatedMachine } from '../system/emulated-machine.ts'
import { type Figure, figure } from './goals.ts'
import { type IdleResult, measureIdle } from './idle.ts'

/** From power-on to idling: one appliance with a fresh disk, used for nothing else. */
export async function benchAppliance(): Promise<Figure[]> {
  const context = new StageContext()
  const machine = await EmulatedMachine.boot('bench')
  context.machine = machine
  try {
    context.api = await ApiClient.connect(machine.url, machine.fingerprint)
    const body = { setupCode: machine.setupCode, password: PASSWORD, hostName: HOST_NAME }
    const setup = await context.api.call<{ csrfToken: string }>('POST', '/api/v1/setup', { body })
    if (setup.status !== 200) throw new Error(`setup: ${setup.status} ${setup.bytes.toString()}`)
    context.api.adopt(setup)
    await until(
      'the start-up is finished',
      async () => (await machine.sh('systemctl is-system-running')).output.trim() === 'running',
      { deadlineMs: 240_000, everyMs: 5000 },
    )
    process.stderr.write('==> idle\n')
    const idle = await measureIdle(context)
    const security = await context.run('systemd-analyze security limiquantixd.service --no-pager | tail -n 1')
    return [imageFigure(machine.imagePath), ...idleFigures(idle), securityFigure(security)]
  } finally {
    await machine.off()
  }
}

function imageFigure(path: string): Figure {
  const bytes = statSync(path).blocks * 512
  return figure(
    { key: 'imageMB', what: 'image', goal: '≤ 600 MB', unit: 'MB', note: 'bytes on disk of the built image' },
    bytes / 1e6,
    { atMost: 600 },
  )
}

function idleFigures(idle: IdleResult): Figure[] {
  const over = `over ${Math.round(idle.seconds)} s`
  return [
    figure(
      {
        key: 'idleMemoryMiB',
        what: 'memory at idle',
        goal: '≤ 450 MiB',
        unit: 'MiB',
        note: `service ${Math.round(idle.serviceRssMiB)} MiB resident`,
      },
      idle.memoryUsedMiB,
      { atMost: 450 },
    ),
    figure(
      {
        key: 'idleWrittenMBPerHour',
        what: 'written at idle',
        goal: '≤ 5 MB per hour',
        unit: 'MB/h',
        note: `from ${over}`,
      },
      idle.writtenMBPerHour,
      { atMost: 5 },
    ),
  ]
}

function securityFigure(line: string): Figure {
  const score = /(\d+\.\d+)\s+(\w+)/.exec(line)
  return figure(
    {
      key: 'unitExposure',
      what: 'exposure of the service’s unit',
      goal: 'none stated',
      unit: '',
      note: `systemd-analyze security, 0 to 10, lower is better (${score?.[2] ?? line})`,
    },
    score === null ? null : Number(score[1]),
    null,
  )
}
