import { pino } from 'pino'
import { afterEach, expect, it, vi } from 'vitest'
import { visitorOf } from '../../sites/proxy/access.rules.ts'
import { openSimulatedShell } from './terminal.driver.sim.ts'
import { createTerminalService } from './terminal.service.ts'

const SIZE = { columns: 80, rows: 24 }
const enabled = () =>
  createTerminalService(
    { log: pino({ level: 'silent' }) },
    { isEnabled: () => true, openShell: openSimulatedShell },
    { hostIds: () => ['alpha'] },
  )

afterEach(() => void vi.useRealTimers())

it('refuses the administrators of another site, and users who only have grants', () => {
  const visitor = visitorOf({ id: 'hq', name: 'hq' }, 'admin', 'administrator')
  for (const caller of [visitor, { id: 'ada', name: 'ada', role: 'none', via: 'session' } as const])
    expect(() => enabled().admit('alpha', caller)).toThrow('Only administrators')
})

it('closes idle terminals, which makes way for others', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  const service = enabled()
  const all = Array.from({ length: 8 }, () => service.open(SIZE))
  for (const { stream } of all) stream.on('error', () => {})
  expect(() => service.open(SIZE)).toThrow('Too many')
  await vi.advanceTimersByTimeAsync(14 * 60_000)
  all[0]?.touch()
  await vi.advanceTimersByTimeAsync(2 * 60_000)
  expect(all.map(({ stream }) => stream.errored?.message)).toEqual([
    undefined,
    ...Array(7).fill('The terminal was idle for 15 minutes.'),
  ])
  service.open(SIZE).stream.destroy()
})
